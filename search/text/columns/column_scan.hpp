#pragma once

// A column holds the facts of one field and type: the single values that filters, facets and sorting see
// (field_fact). The loops here take a chunk of 64 facts at a time. Where these belong to 64 consecutive
// slots, as they do when all documents have the field, one word of a bitmap answers for all of them, and
// values are compared with SIMD instructions.

#include "search/text/columns/fact_slots.hpp"
#include "search/text/slot_set.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>
#include <span>
#include <vector>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace troupe::search {

inline constexpr std::size_t chunk_facts = 64;

/// Fact i says that the document in `slots[i]` has the value `values[i]`.
template <class T>
struct column_of {
  fact_slots slots; ///< stored slot numbers (see slot_table), ascending
  std::vector<T> values;
  bool repeats = false; ///< a slot may have several values

  /// Appends a fact. `stored` is a stored slot number, and must not come before the last one.
  void add(slot_t stored, T value) {
    repeats = repeats || (!slots.empty() && slots.back() == stored);
    slots.push_back(stored);
    push_tightly(values, value);
  }
  std::uint64_t memory_bytes() const { return slots.memory_bytes() + values.capacity() * sizeof(T); }

  /// Returns the values of the 64 facts from position `at` on, or fewer at the end of the column.
  std::span<const T> chunk(std::size_t at) const {
    return std::span{values}.subspan(at, std::min(chunk_facts, values.size() - at));
  }
  /// Returns whether the chunk at this position has one value for each of 64 consecutive slots. Always false
  /// if the column `repeats`.
  bool is_run(std::size_t at) const {
    return !repeats && at + chunk_facts <= slots.size() &&
           slots[at + chunk_facts - 1] - slots[at] == chunk_facts - 1;
  }
  /// Returns the position of the first fact of slot `s` or a later slot, searching from position `from`.
  /// Returns the size of the column if there is none.
  std::size_t first_of(const slot_table& table, slot_t s, std::size_t from = 0) const {
    auto end = slots.size();
    if (from >= end) return from;
    const auto slot = [&](std::size_t i) { return table.from_stored(slots[i]); };
    const auto low = slot(from);
    const auto high = slot(end - 1);
    if (s <= low || s > high) return s <= low ? from : end;
    if (slots.is_consecutive()) return from + (s - low);
    // Slots are mostly spread evenly, so the search gallops away from a guess.
    auto probe = from + (end - 1 - from) * (s - low) / (high - low);
    if (!repeats && slot(probe) == s) return probe;
    for (std::size_t stride = 1; from <= probe && probe < end; stride *= 4)
      if (slot(probe) < s) {
        from = probe + 1;
        probe += stride;
      } else {
        end = probe;
        probe -= std::min(probe, stride);
      }
    while (from < end) {
      const auto middle = from + (end - from) / 2;
      if (slot(middle) < s)
        from = middle + 1;
      else
        end = middle;
    }
    return from;
  }
  /// Returns the values of one slot, which may be none.
  std::span<const T> of_slot(const slot_table& table, slot_t s) const {
    const auto first = first_of(table, s);
    auto end = first;
    while (end < slots.size() && table.from_stored(slots[end]) == s)
      ++end;
    return std::span{values}.subspan(first, end - first);
  }
};

// Each bits_...() function tests the values of a chunk, and returns a mask with bit i set if value i passes.

template <class T, class Fits>
std::uint64_t bits_where(std::span<const T> chunk, Fits&& fits) {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < chunk.size(); ++i)
    bits |= std::uint64_t{fits(chunk[i])} << i;
  return bits;
}

/// Returns a mask of the lowest `count` bits. Precondition: `count` is at most 64.
inline std::uint64_t all_bits(std::size_t count) {
  return count == chunk_facts ? UINT64_MAX : (std::uint64_t{1} << count) - 1;
}

/// Both bounds are inclusive.
inline std::uint64_t bits_between(std::span<const double> chunk, double least, double most) {
#ifdef __SSE2__
  if (chunk.size() == chunk_facts) {
    const auto within = [&, low = _mm_set1_pd(least), high = _mm_set1_pd(most)](std::size_t i) {
      const auto two = _mm_loadu_pd(&chunk[i]);
      return _mm_castpd_ps(_mm_and_pd(_mm_cmple_pd(low, two), _mm_cmple_pd(two, high)));
    };
    std::uint64_t bits = 0;
#pragma GCC unroll 16
    for (std::size_t i = 0; i < chunk_facts; i += 4) {
      const auto four = _mm_shuffle_ps(within(i), within(i + 2), _MM_SHUFFLE(2, 0, 2, 0));
      bits |= static_cast<std::uint64_t>(_mm_movemask_ps(four)) << i;
    }
    return bits;
  }
#endif
  return bits_where(chunk, [&](double v) { return least <= v && v <= most; });
}

inline std::uint64_t bits_below(std::span<const std::uint8_t> chunk, std::uint8_t limit) {
#ifdef __SSE2__
  if (chunk.size() == chunk_facts) {
    const auto each = _mm_set1_epi8(static_cast<char>(limit));
    std::uint64_t at_least = 0;
#pragma GCC unroll 4
    for (std::size_t i = 0; i < chunk_facts; i += 16) {
      const auto sixteen = _mm_loadu_si128(reinterpret_cast<const __m128i*>(&chunk[i]));
      const auto missing = _mm_subs_epu8(each, sixteen);
      at_least |= static_cast<std::uint64_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(missing, _mm_setzero_si128())))
                  << i;
    }
    return ~at_least;
  }
#endif
  return bits_where(chunk, [&](std::uint8_t v) { return v < limit; });
}

inline std::uint64_t bits_equal(std::span<const std::uint32_t> chunk, std::uint32_t wanted) {
#ifdef __SSE2__
  if (chunk.size() == chunk_facts) {
    const auto each = _mm_set1_epi32(static_cast<int>(wanted));
    std::uint64_t bits = 0;
#pragma GCC unroll 16
    for (std::size_t i = 0; i < chunk_facts; i += 4) {
      const auto four = _mm_cmpeq_epi32(_mm_loadu_si128(reinterpret_cast<const __m128i*>(&chunk[i])), each);
      bits |= static_cast<std::uint64_t>(_mm_movemask_ps(_mm_castsi128_ps(four))) << i;
    }
    return bits;
  }
#endif
  return bits_where(chunk, [&](std::uint32_t v) { return v == wanted; });
}

/// Inserts into `out` the slots, live or not, of the values for which choose(chunk) returns a set bit.
/// It begins at the position `from`. Precondition: `out` has room for all slots of the table.
template <class T, class Choose>
void insert_chosen(const column_of<T>& column, const slot_table& table, pace pacing, slot_set& out,
                   Choose choose, std::size_t from = 0) {
  for (std::size_t at = from; at < column.slots.size(); at += chunk_facts) {
    pacing.spend(100);
    const std::uint64_t bits = choose(column.chunk(at));
    if (bits == 0) continue;
    if (column.is_run(at))
      out.insert_window(table.from_stored(column.slots[at]), bits);
    else
      each_bit(at, bits, [&](std::size_t i) { out.insert(table.from_stored(column.slots[i])); });
  }
}

/// The same for the facts at these positions.
template <class T, class Choose>
void insert_chosen_at(const column_of<T>& column, const slot_table& table, pace pacing,
                      std::span<const std::uint32_t> positions, slot_set& out, Choose choose) {
  std::array<T, chunk_facts> values{};
  for (std::size_t at = 0; at < positions.size(); at += chunk_facts) {
    const auto size = std::min(chunk_facts, positions.size() - at);
    pacing.spend(12 * size);
    // The cache misses of a loop that does nothing else overlap.
    for (std::size_t i = 0; i < size; ++i)
      values[i] = column.values[positions[at + i]];
    each_bit(at, choose(std::span<const T>{values}.first(size)),
             [&](std::size_t i) { out.insert(table.from_stored(column.slots[positions[i]])); });
  }
}

/// Calls use(position) for the facts of a list of slots, in their order, until it returns true. Returns
/// whether it has.
template <class T, class Use>
bool any_listed(const column_of<T>& column, const slot_table& table, pace pacing, const slot_set& listed,
                Use use) {
  std::size_t at = 0;
  for (const auto s : listed.list()) {
    if (at == column.slots.size()) break;
    pacing.spend(10);
    for (at = column.first_of(table, s, at);
         at < column.slots.size() && table.from_stored(column.slots[at]) == s; ++at)
      if (use(at)) return true;
  }
  return false;
}

/// Returns the positions of the facts of a list of slots, in ascending order.
template <class T>
std::vector<std::uint32_t> positions_among(const column_of<T>& column, const slot_table& table, pace pacing,
                                           const slot_set& listed) {
  std::vector<std::uint32_t> positions;
  positions.reserve(std::min(listed.list().size(), column.slots.size()));
  any_listed(column, table, pacing, listed, [&](std::size_t at) {
    positions.push_back(static_cast<std::uint32_t>(at));
    return false;
  });
  return positions;
}

/// Returns whether fits(slot, value) holds for a fact of the slots `among`, or of a live one if that is null.
/// It asks in the order of the slots.
template <class T, class Fits>
bool any_among(const column_of<T>& column, const slot_table& table, pace pacing, const slot_set* among,
               Fits fits) {
  const auto slot = [&](std::size_t at) { return table.from_stored(column.slots[at]); };
  if (among != nullptr && among->is_list())
    return any_listed(column, table, pacing, *among,
                      [&](std::size_t at) { return fits(slot(at), column.values[at]); });
  for (std::size_t at = 0; at < column.slots.size(); ++at) {
    if (at % 256 == 255) pacing.spend(768);
    const auto s = slot(at);
    if ((among != nullptr ? among->contains(s) : table.live(s)) && fits(s, column.values[at])) return true;
  }
  return false;
}

/// Calls use(at, bits) for the chunks that may have facts of the slots `among`. `at` is the position of the
/// chunk, and bit i says that fact at + i belongs to such a slot. Skips long stretches without any.
/// Precondition, here and in each_among(): `among` has room for all slots of the table.
template <class T, class Use>
void each_chunk_among(const column_of<T>& column, const slot_table& table, pace pacing, const slot_set& among,
                      Use use) {
  if (among.is_list()) {
    constexpr std::size_t ahead = 16;
    const auto positions = positions_among(column, table, pacing, among);
    for (std::size_t i = 0, fetched = 0; i < positions.size();) {
      for (; fetched < std::min(i + ahead, positions.size()); ++fetched)
        __builtin_prefetch(&column.values[positions[fetched]]);
      const auto at = positions[i] / chunk_facts * chunk_facts;
      std::uint64_t bits = 0;
      for (; i < positions.size() && positions[i] < at + chunk_facts; ++i)
        bits |= std::uint64_t{1} << (positions[i] - at);
      use(at, bits);
    }
    return;
  }
  const auto slot = [&](std::size_t i) { return table.from_stored(column.slots[i]); };
  for (std::size_t at = 0; at < column.slots.size();) {
    pacing.spend(200);
    const auto size = column.chunk(at).size();
    if (const auto next = among.next(slot(at)); next > slot(at + size - 1)) {
      const auto following = at + size;
      const bool is_near =
          following + chunk_facts < column.slots.size() && next < slot(following + chunk_facts);
      at = is_near ? following : column.first_of(table, next, following);
      continue;
    }
    std::uint64_t bits = 0;
    if (column.is_run(at))
      bits = among.window(slot(at));
    else
      for (std::size_t i = 0; i < size; ++i)
        bits |= std::uint64_t{among.contains(slot(at + i))} << i;
    use(at, bits);
    at += size;
  }
}

/// Calls use(slot, value) for the facts of the slots `among`, in slot order. `work` is what each call costs,
/// in the units of `pacing`.
template <class T, class Use>
void each_among(const column_of<T>& column, const slot_table& table, pace pacing, const slot_set& among,
                std::size_t work, Use use) {
  each_chunk_among(column, table, pacing, among, [&](std::size_t at, std::uint64_t bits) {
    pacing.spend(work * bit_count(bits));
    each_bit(at, bits, [&](std::size_t i) { use(table.from_stored(column.slots[i]), column.values[i]); });
  });
}

inline constexpr std::size_t batch_facts = 2 * chunk_facts;

/// Calls use(slots, values) for the facts of the slots `among`, in slot order, with up to batch_facts at a
/// time. Short loops over them run faster than one that does all the work for a fact.
template <class T, class Use>
void each_batch_among(const column_of<T>& column, const slot_table& table, pace pacing, const slot_set& among,
                      Use use) {
  std::array<slot_t, batch_facts> slots;
  std::array<T, batch_facts> values;
  std::size_t size = 0;
  const auto flush = [&] {
    const auto count = std::exchange(size, 0);
    use(std::span<const slot_t>{slots}.first(count), std::span<const T>{values}.first(count));
  };
  each_chunk_among(column, table, pacing, among, [&](std::size_t at, std::uint64_t bits) {
    if (bits == UINT64_MAX && column.is_run(at)) {
      std::iota(&slots[size], &slots[size] + chunk_facts, table.from_stored(column.slots[at]));
      std::ranges::copy(column.chunk(at), &values[size]);
      size += chunk_facts;
    } else {
      each_bit(at, bits, [&](std::size_t i) {
        slots[size] = table.from_stored(column.slots[i]);
        values[size++] = column.values[i];
      });
    }
    if (size >= chunk_facts) flush();
  });
  if (size > 0) flush();
}

} // namespace troupe::search
