#include "search/text/term_dictionary.hpp"

#include "base/assert.hpp"
#include "search/documents/pace.hpp"
#include "search/documents/text_hash.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

namespace troupe::search {

namespace {

constexpr std::size_t first_cells = 16;
/// At most unsorted_flat plus one in unsorted_share of the strings may be unsorted: a prefix search examines
/// each of them.
constexpr std::size_t unsorted_flat = 256;
constexpr std::size_t unsorted_share = 16;

// The hash only determines the position in the table, never an order that is visible outside, so absl's
// random seed per process does no harm. It prevents attacks with colliding strings.
std::uint32_t hash_of(std::string_view term) {
  return static_cast<std::uint32_t>(hash_of_text(term) >> 16);
}

template <class T>
std::uint64_t read_number(const char* at) {
  T number;
  std::memcpy(&number, at, sizeof number);
  return number;
}

/// All bytes of a string of 1 to 16 bytes in two numbers. Strings of the same size have the same numbers only
/// if they are equal.
std::pair<std::uint64_t, std::uint64_t> numbers_of(std::string_view term) {
  const auto* begin = term.data();
  const auto* end = begin + term.size();
  if (term.size() >= 8) return {read_number<std::uint64_t>(begin), read_number<std::uint64_t>(end - 8)};
  if (term.size() >= 4) return {read_number<std::uint32_t>(begin), read_number<std::uint32_t>(end - 4)};
  return {read_number<std::uint8_t>(begin),
          read_number<std::uint8_t>(begin + term.size() / 2) << 8 | read_number<std::uint8_t>(end - 1)};
}

} // namespace

term_dictionary::term_dictionary() : recent_(first_cells), table_(first_cells) {}

std::size_t term_dictionary::find_cell(std::string_view term, std::uint32_t hash) const {
  const auto mask = table_.size() - 1;
  for (auto i = hash & mask;; i = (i + 1) & mask) {
    auto& c = table_[i];
    if (c.id == none || (c.hash == hash && text(c.id) == term)) return i;
  }
}

term_id term_dictionary::find(std::string_view term) const {
  return table_[find_cell(term, hash_of(term))].id;
}

term_id term_dictionary::intern(std::string_view term) {
  if (term.empty() || term.size() > 16) return add_or_find(term);
  const auto [front, back] = numbers_of(term);
  const auto mixed = (front ^ (back << 29 | back >> 35)) * 0x9E3779B97F4A7C15U;
  const auto cached = [&]() -> recent_term& { return recent_[mixed >> 52 & (recent_.size() - 1)]; };
  if (const auto& known = cached(); known.front == front && known.back == back && known.size == term.size())
    return known.id;
  const auto id = add_or_find(term); // may replace the cache
  cached() = {front, back, static_cast<std::uint32_t>(term.size()), id};
  return id;
}

term_id term_dictionary::add_or_find(std::string_view term) {
  const auto hash = hash_of(term);
  auto at = find_cell(term, hash);
  if (table_[at].id != none) return table_[at].id;
  TROUPE_ASSERT(term.size() <= UINT16_MAX && bytes_.size() + term.size() <= UINT32_MAX,
                "a dictionary holds at most 4 GiB of strings of at most 64 KiB");
  term_id id;
  if (free_.empty()) {
    id = static_cast<term_id>(begins_.size());
    begins_.emplace_back();
    lengths_.emplace_back();
  } else {
    id = free_.back();
    free_.pop_back();
  }
  begins_[id] = static_cast<std::uint32_t>(bytes_.size());
  lengths_[id] = static_cast<std::uint16_t>(term.size());
  bytes_.insert(bytes_.end(), term.begin(), term.end());
  table_[at] = {hash, id};
  unsorted_.push_back(id);
  if (++used_ * 4 > table_.size() * 3) rehash(table_.size() * 2);
  if (unsorted_.size() > unsorted_flat + sorted_.size() / unsorted_share) sort_new_terms();
  return id;
}

void term_dictionary::rehash(std::size_t cells) {
  auto old = std::exchange(table_, std::vector<cell>(cells));
  if (const auto cached = std::min(cells, recent_terms_max); cached != recent_.size())
    recent_ = std::vector<recent_term>(cached);
  const auto mask = cells - 1;
  for (auto& c : old) {
    if (c.id == none) continue;
    auto i = c.hash & mask;
    while (table_[i].id != none)
      i = (i + 1) & mask;
    table_[i] = c;
  }
}

bool term_dictionary::fill_table(const pace& pacing) {
  rehash(std::max(first_cells, std::bit_ceil(used_ * 4 / 3 + 1)));
  const auto mask = table_.size() - 1;
  // In groups, so that the cache misses overlap.
  std::array<std::uint32_t, 32> hashes;
  std::size_t begin = 0; // read() has stored the sorted strings one after the other
  for (std::size_t first = 0; first < sorted_.size(); first += hashes.size()) {
    const auto count = std::min(hashes.size(), sorted_.size() - first);
    for (std::size_t n = 0; n < count; ++n) {
      const auto length = lengths_[sorted_[first + n]];
      hashes[n] = hash_of({bytes_.data() + begin, length});
      begin += length;
      __builtin_prefetch(&table_[hashes[n] & mask]);
    }
    for (std::size_t n = 0; n < count; ++n) {
      auto i = hashes[n] & mask;
      while (table_[i].id != none)
        i = (i + 1) & mask;
      table_[i] = {hashes[n], sorted_[first + n]};
    }
    pacing.spend(50 * count);
  }
  return std::ranges::all_of(unsorted_, [&](term_id id) {
    const auto hash = hash_of(text(id));
    return std::exchange(table_[find_cell(text(id), hash)], {hash, id}).id == none;
  });
}

void term_dictionary::sort_new_terms() {
  auto before = [this](term_id a, term_id b) { return text(a) < text(b); };
  std::sort(unsorted_.begin(), unsorted_.end(), before);
  // Merge in place from the back. The new strings are few, so find the position of each by binary search
  // instead of comparing it with every old one.
  auto old = sorted_.size();
  auto to = old + unsorted_.size();
  sorted_.resize(to);
  for (auto waiting = unsorted_.size(); waiting > 0; --waiting) {
    const auto id = unsorted_[waiting - 1];
    const auto from = static_cast<std::size_t>(
        std::upper_bound(sorted_.begin(), sorted_.begin() + static_cast<std::ptrdiff_t>(old), id, before) -
        sorted_.begin());
    std::move_backward(sorted_.begin() + static_cast<std::ptrdiff_t>(from),
                       sorted_.begin() + static_cast<std::ptrdiff_t>(old),
                       sorted_.begin() + static_cast<std::ptrdiff_t>(to));
    to -= old - from;
    old = from;
    sorted_[--to] = id;
  }
  unsorted_.clear();
}

std::pair<std::size_t, std::size_t> term_dictionary::sorted_range(std::string_view front) const {
  auto cut = [&](term_id id) { return text(id).substr(0, front.size()); };
  auto from = std::lower_bound(sorted_.begin(), sorted_.end(), front,
                               [&](term_id id, std::string_view f) { return cut(id) < f; });
  auto to = std::upper_bound(from, sorted_.end(), front,
                             [&](std::string_view f, term_id id) { return f < cut(id); });
  return {static_cast<std::size_t>(from - sorted_.begin()), static_cast<std::size_t>(to - sorted_.begin())};
}

void term_dictionary::remove(std::span<const term_id> ids) {
  if (ids.empty()) return;
  std::ranges::fill(recent_, recent_term{});
  std::vector<bool> gone(limit());
  for (auto id : ids)
    gone[id] = true;
  std::erase_if(sorted_, [&](term_id id) { return gone[id]; });
  std::erase_if(unsorted_, [&](term_id id) { return gone[id]; });
  for (auto& c : table_)
    if (c.id != none && gone[c.id]) c.id = none;
  used_ -= ids.size();
  auto cells = table_.size();
  while (cells > first_cells && used_ * 4 <= cells)
    cells /= 2;
  rehash(cells);
  std::vector<char> kept;
  auto keep = [&](term_id id) {
    auto t = text(id);
    const auto begin = static_cast<std::uint32_t>(kept.size());
    kept.insert(kept.end(), t.begin(), t.end());
    begins_[id] = begin;
  };
  std::size_t bytes = 0;
  for (auto& list : {&sorted_, &unsorted_})
    for (auto id : *list)
      bytes += lengths_[id];
  kept.reserve(bytes);
  for (auto& list : {&sorted_, &unsorted_})
    for (auto id : *list)
      keep(id);
  bytes_ = std::move(kept);
  for (auto id : ids) {
    begins_[id] = 0;
    lengths_[id] = 0;
    free_.push_back(id);
  }
}

std::uint64_t term_dictionary::memory_bytes() const {
  return recent_.capacity() * sizeof(recent_term) + table_.capacity() * sizeof(cell) + bytes_.capacity() +
         begins_.capacity() * (sizeof begins_[0] + sizeof lengths_[0]) +
         (free_.capacity() + sorted_.capacity() + unsorted_.capacity()) * sizeof(term_id);
}

} // namespace troupe::search
