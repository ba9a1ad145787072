#include "search/text/postings/posting_block.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace troupe::search {

namespace {

/// unpack() reads eight bytes at a time, so at least so many must follow the last packed integer.
constexpr std::size_t read_ahead = 8;

void pack(const std::uint32_t* values, std::size_t count, unsigned bits, std::uint8_t* out) {
  std::uint64_t held = 0;
  unsigned have = 0;
  for (std::size_t i = 0; i < count; ++i) {
    held |= static_cast<std::uint64_t>(values[i]) << have;
    for (have += bits; have >= 8; have -= 8) {
      *out++ = static_cast<std::uint8_t>(held);
      held >>= 8;
    }
  }
  if (have > 0) *out = static_cast<std::uint8_t>(held);
}

/// Calls use(integer) for so many packed integers. With `Bits` 0, their width is only known at run time.
template <unsigned Bits, class Use>
Use unpack_with(const std::uint8_t* in, std::size_t count, unsigned bits, Use use) {
  if constexpr (Bits > 0)
    for (; count >= 8; count -= 8, in += Bits) {
#pragma GCC unroll 8
      for (std::size_t i = 0; i < 8; ++i)
        use(packed_integer(in, i, Bits));
    }
  for (std::size_t i = 0; i < count; ++i)
    use(packed_integer(in, i, bits));
  return use;
}

/// The usual widths have code of their own, in which all shifts and masks are constants.
template <class Use>
Use unpack(const std::uint8_t* in, std::size_t count, unsigned bits, Use use) {
  static constexpr auto by_bits = []<unsigned... Bits>(std::integer_sequence<unsigned, Bits...>) {
    return std::array{&unpack_with<Bits, Use>...};
  }
  (std::make_integer_sequence<unsigned, 15>{});
  return by_bits[bits < by_bits.size() ? bits : 0](in, count, bits, use);
}

/// Turns the steps between slots into the slots.
struct slot_writer {
  slot_t last;
  slot_t* out;
  void operator()(std::uint32_t step) { *out++ = last += step + 1; }
};

#ifdef __SSE2__
constexpr std::ptrdiff_t scanned_bytes = 32;

/// Returns a bit for each of the next bytes that ends an occurrence. Returns 0 if that depends on the role of
/// each varint, because one that may open a part follows another.
std::uint32_t ends_of_occurrences(const std::uint8_t* at) {
  std::uint32_t continued = 0;
  std::uint32_t odd = 0;
  for (unsigned first = 0; first < scanned_bytes; first += 16) {
    const auto bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at + first));
    continued |= static_cast<std::uint32_t>(_mm_movemask_epi8(bytes)) << first;
    odd |= static_cast<std::uint32_t>(_mm_movemask_epi8(_mm_slli_epi16(bytes, 7))) << first;
  }
  const auto openings = odd & ~(continued << 1);
  // The carry takes each opening to the last byte of its varint.
  const auto ends_of_openings = (continued + openings) & ~continued;
  return (ends_of_openings << 1 & odd) != 0 ? 0 : ~continued & ~ends_of_openings;
}
#endif

unsigned bits_of_largest(const std::uint32_t* values, std::size_t count) {
  std::uint32_t all = 0;
  for (std::size_t i = 0; i < count; ++i)
    all |= values[i];
  return static_cast<unsigned>(std::bit_width(all));
}

} // namespace

void block_bounds::add(std::uint32_t count, std::uint32_t length) {
  auto& shortest_of = shortest[std::min<std::uint32_t>(count, 4) - 1];
  shortest_of = static_cast<std::uint16_t>(std::min<std::uint32_t>(shortest_of, length));
  count_max = static_cast<std::uint16_t>(std::max<std::uint32_t>(count_max, std::min(count, 65'535U)));
}

posting_block::posting_block(const decoded_postings& from, const slot_table& slots)
    : first_(slots.to_stored(from.slots.front())), last_(slots.to_stored(from.slots.back())),
      size_(static_cast<std::uint8_t>(from.size())) {
  std::array<std::uint32_t, block_postings> steps;
  std::array<std::uint32_t, block_postings> more;
  for (std::size_t i = 0; i < size_; ++i) {
    steps[i] = i == 0 ? 0 : from.slots[i] - from.slots[i - 1] - 1;
    more[i] = from.counts[i] - 1;
    bounds_.add(from.counts[i], slots.length(from.slots[i]));
  }
  slot_bits_ = static_cast<std::uint8_t>(bits_of_largest(steps.data(), size_));
  count_bits_ = static_cast<std::uint8_t>(bits_of_largest(more.data(), size_));
  const auto counts_at = packed_bytes(size_, slot_bits_);
  places_at_ = static_cast<std::uint16_t>(counts_at + packed_bytes(size_, count_bits_));
  bytes_size_ = static_cast<std::uint32_t>(places_at_ + std::max(from.places.size(), read_ahead));
  bytes_ = std::make_unique<std::uint8_t[]>(bytes_size_);
  pack(steps.data(), size_, slot_bits_, bytes_.get());
  pack(more.data(), size_, count_bits_, bytes_.get() + counts_at);
  std::memcpy(bytes_.get() + places_at_, from.places.data(), from.places.size());
}

void posting_block::read_slots(const slot_table& slots, slot_t* out) const {
  read_slots(0, size_, first(slots) - 1, out);
}

void posting_block::read_slots(std::uint32_t from, std::uint32_t count, slot_t before, slot_t* out) const {
  unpack(bytes_.get() + packed_bytes(from, slot_bits_), count, slot_bits_, slot_writer{before, out});
}

void posting_block::insert_slots(const slot_table& slots, slot_set& into) const {
  std::array<slot_t, block_postings> at;
  read_slots(slots, at.data());
  into.insert(std::span{at}.first(size_));
}

void posting_block::read_counts(std::uint32_t* out) const {
  unpack(packed_counts(), size_, count_bits_, [out](std::uint32_t more) mutable { *out++ = more + 1; });
}

const std::uint8_t* posting_block::places_of(std::uint32_t posting, std::uint32_t earlier,
                                             const std::uint8_t* at) const {
  struct summer {
    std::uint64_t sum;
    void operator()(std::uint32_t more) { sum += more; }
  };
  std::uint64_t left = posting - earlier;
  for (; earlier < posting && earlier % 8 != 0; ++earlier)
    left += count(earlier) - 1;
  if (earlier < posting && count_bits_ > 0)
    left = unpack(packed_counts() + packed_bytes(earlier, count_bits_), posting - earlier, count_bits_,
                  summer{left})
               .sum;
  constexpr std::uint32_t few = 4;
  while (left > 0) {
#ifdef __SSE2__
    const bool scans = left > few && bytes_.get() + bytes_size_ - at >= scanned_bytes;
    if (auto ends = scans ? ends_of_occurrences(at) : 0; ends != 0) {
      if (const auto passed = bit_count(ends); passed <= left) {
        at += std::bit_width(ends);
        left -= passed;
        continue;
      }
      for (; left > 1; --left)
        ends &= ends - 1;
      return at + std::countr_zero(ends) + 1;
    }
#endif
    const auto some = static_cast<std::uint32_t>(std::min<std::uint64_t>(left, 4 * few));
    at = skip_places(at, some);
    left -= some;
  }
  return at;
}

void posting_block::read_live(const slot_table& slots, decoded_postings& out) const {
  std::array<slot_t, block_postings> at;
  std::array<std::uint32_t, block_postings> counts;
  read_slots(slots, at.data());
  read_counts(counts.data());
  const auto* from = places();
  for (std::size_t i = 0; i < size_; ++i) {
    const auto* to = skip_places(from, counts[i]);
    if (slots.live(at[i])) out.add(at[i], counts[i], from, to);
    from = to;
  }
}

} // namespace troupe::search
