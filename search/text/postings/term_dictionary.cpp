#include "search/text/postings/term_dictionary.hpp"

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
/// The cache of recent terms has one for so many strings: a node may have thousands of small dictionaries.
constexpr std::size_t recent_terms_share = 16;
constexpr std::size_t recent_terms_least = 8;
constexpr std::size_t recent_terms_max = 4096;
/// At most unsorted_flat plus one in unsorted_share of the strings may be unsorted: a prefix search examines
/// each of them.
constexpr std::size_t unsorted_flat = 256;
constexpr std::size_t unsorted_share = 16;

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

term_dictionary::term_dictionary() {
  fill_table({});
}

// The hash only determines the position in the table, never an order that is visible outside, so absl's
// random seed per process does no harm. It prevents attacks with colliding strings.
std::size_t term_dictionary::find_cell(std::string_view term, std::uint64_t hash) const {
  for (auto i = first_cell(hash);; i = i + 1 == table_.size() ? 0 : i + 1) {
    const auto cell = table_[i];
    if (cell == 0 || (cell == cell_of(id_in(cell), hash) && text(id_in(cell)) == term)) return i;
  }
}

term_id term_dictionary::find(std::string_view term) const {
  return id_in(table_[find_cell(term, hash_of_text(term))]);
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
  const auto hash = hash_of_text(term);
  auto& cell = table_[find_cell(term, hash)];
  if (cell != 0) return id_in(cell);
  auto id = static_cast<term_id>(limit());
  if (!free_.empty()) {
    id = free_.back();
    free_.pop_back();
  }
  cell = cell_of(id, hash);
  place(id, term);
  if (used_ * 6 > table_.size() * 5) fill_table({});
  return id;
}

void term_dictionary::place(term_id id, std::string_view term) {
  begins_.grow_to(id + std::size_t{1});
  begins_[id] = strings_.add(term);
  ++used_;
  push_tightly(unsorted_, id);
  if (unsorted_.size() > unsorted_flat + sorted_.size() / unsorted_share) sort_new_terms();
}

bool term_dictionary::fill_table(const pace& pacing) {
  const auto cells = first_cells + used_ * 9 / 5;
  table_ = std::vector<std::uint32_t>{}; // first, so that there are never two
  table_.resize(cells);
  // Free numbers are used first, so no number reaches this before the table is full.
  id_mask_ = static_cast<std::uint32_t>(std::bit_ceil(std::max(limit(), cells) + 1) - 1);
  recent_ = std::vector<recent_term>(
      std::clamp(std::bit_floor(used_ / recent_terms_share), recent_terms_least, recent_terms_max));
  // In groups, so that the cache misses overlap.
  std::array<std::pair<term_id, std::uint64_t>, 32> group;
  for (term_id next = 0; next < limit();) {
    std::size_t count = 0;
    for (; next < limit() && count < group.size(); ++next) {
      if (!has(next)) continue;
      group[count] = {next, hash_of_text(text(next))};
      __builtin_prefetch(&table_[first_cell(group[count++].second)]);
    }
    for (const auto& [id, hash] : std::span{group}.first(count))
      if (std::exchange(table_[find_cell(text(id), hash)], cell_of(id, hash)) != 0) return false;
    pacing.spend(50 * count);
  }
  return true;
}

void term_dictionary::sort_new_terms() {
  auto before = [this](term_id a, term_id b) { return text(a) < text(b); };
  std::sort(unsorted_.begin(), unsorted_.end(), before);
  // Merge in place from the back. The new strings are few, so find the position of each by binary search
  // instead of comparing it with every old one.
  auto old = sorted_.size();
  auto to = old + unsorted_.size();
  const auto each_list = [this](auto change) {
    change(sorted_);
    change(shared_);
    change(branches_);
  };
  each_list([to](auto& list) {
    make_room(list, to);
    list.resize(to);
  });
  for (auto waiting = unsorted_.size(); waiting > 0; --waiting) {
    const auto id = unsorted_[waiting - 1];
    const auto from = static_cast<std::size_t>(
        std::upper_bound(sorted_.begin(), sorted_.begin() + static_cast<std::ptrdiff_t>(old), id, before) -
        sorted_.begin());
    each_list(
        [&](auto& list) { std::move_backward(list.data() + from, list.data() + old, list.data() + to); });
    to -= old - from;
    old = from;
    sorted_[--to] = id;
    unsorted_[waiting - 1] = static_cast<term_id>(to); // from here on it is the position
  }
  for (const auto at : unsorted_) {
    note_branch(at);
    if (at + 1 < sorted_.size()) note_branch(at + 1);
  }
  unsorted_.clear();
}

void term_dictionary::note_branch(std::size_t at) {
  const auto own = text(sorted_[at]);
  const auto before = at == 0 ? std::string_view{} : text(sorted_[at - 1]).substr(0, shared_max);
  const auto differs = std::ranges::mismatch(own, before).in1;
  shared_[at] = static_cast<std::uint8_t>(differs - own.begin());
  branches_[at] = differs == own.end() ? 0 : static_cast<std::uint8_t>(*differs);
}

void term_dictionary::note_all_branches() {
  shared_ = std::vector<std::uint8_t>(sorted_.size());
  branches_ = std::vector<std::uint8_t>(sorted_.size());
  for (std::size_t at = 0; at < sorted_.size(); ++at)
    note_branch(at);
}

std::size_t term_dictionary::next_sharing_less(std::size_t from, std::size_t bytes) const {
  static_assert(std::endian::native == std::endian::little && shared_max < 128);
  constexpr std::uint64_t ones = 0x0101'0101'0101'0101;
  // Eight at a time. The first byte that is smaller gets its highest bit set, and none before it does.
  for (; from + 8 <= shared_.size(); from += 8) {
    const auto eight = read_number<std::uint64_t>(reinterpret_cast<const char*>(&shared_[from]));
    if (const auto smaller = (eight - ones * bytes) & ones << 7; smaller != 0)
      return from + static_cast<std::size_t>(std::countr_zero(smaller)) / 8;
  }
  while (from < shared_.size() && shared_[from] >= bytes)
    ++from;
  return from;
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
  table_ = std::vector<std::uint32_t>{}; // makes room for the copy of the strings
  for (const auto id : ids)
    begins_[id] = 0;
  make_room(free_, free_.size() + ids.size());
  free_.insert(free_.end(), ids.rbegin(), ids.rend());
  used_ -= ids.size();
  string_pages kept;
  for (auto* list : {&sorted_, &unsorted_}) {
    std::erase_if(*list, [&](term_id id) { return !has(id); });
    if (list->size() < list->capacity() / 2) list->shrink_to_fit();
    for (const auto id : *list)
      begins_[id] = kept.add(text(id));
  }
  strings_ = std::move(kept);
  note_all_branches();
  fill_table({});
}

std::uint64_t term_dictionary::memory_bytes() const {
  return capacity_bytes(recent_) + capacity_bytes(table_) + strings_.memory_bytes() + begins_.memory_bytes() +
         capacity_bytes(free_) + capacity_bytes(sorted_) + capacity_bytes(shared_) +
         capacity_bytes(branches_) + capacity_bytes(unsorted_);
}

} // namespace troupe::search
