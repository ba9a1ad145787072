#include "storage/state/deletion_summary.hpp"

#include "base/fnv1a.hpp"
#include "command/query.hpp"

#include <algorithm>
#include <bit>

namespace troupe::storage {

namespace {

// Row 0 is for the empty prefix, and rows 1 to 6 for the first 1, 2, 4, ... 32 bytes. The next four are for
// the prefixes up to the first, second, third and fourth slash. The last one is for whole keys.
constexpr std::size_t first_slash_row = 7;
constexpr std::size_t whole_key_row = deletion_summary::rows - 1;
/// Only so many bytes of a key count, which bounds the time.
constexpr std::size_t summarized_bytes = 256;

/// Calls use(place) for each row in which all keys with this prefix have the same cell.
template <class Use>
void each_cell(std::string_view prefix, bool is_whole_key, Use use) {
  auto hash = fnv1a({});
  const auto use_row = [&](std::size_t row) {
    const auto mixed = (hash ^ (hash >> 32)) * 0x9e3779b97f4a7c15;
    use(row * deletion_summary::row_cells + (mixed >> 32) % deletion_summary::row_cells);
  };
  use_row(0);
  std::size_t length = 0;
  auto slash_row = first_slash_row;
  for (const char c : prefix.substr(0, summarized_bytes)) {
    hash = fnv1a({&c, 1}, hash);
    const std::size_t length_row = std::bit_width(++length);
    if (std::has_single_bit(length) && length_row < first_slash_row) use_row(length_row);
    if (c == '/' && slash_row < whole_key_row) use_row(slash_row++);
  }
  if (is_whole_key) use_row(whole_key_row);
}

/// The longest prefix of `start` that all keys of the range have.
std::string_view shared_prefix(std::string_view start, std::string_view end) {
  if (end.empty()) return {};
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(start, end).in1 - start.begin());
  const auto longer = start.substr(0, same + 1);
  return prefix_end(longer) == end ? longer : start.substr(0, same);
}

} // namespace

void deletion_summary::add(std::string_view key, revision_t deleted) {
  each_cell(key, true, [&](std::size_t place) { add({static_cast<std::uint16_t>(place), deleted}); });
}

void deletion_summary::add(cell known) {
  if (known.revision <= unknown_until_) return;
  if (cells_.empty()) cells_.resize(rows * row_cells);
  cells_[known.place] = std::max(cells_[known.place], known.revision);
}

revision_t deletion_summary::newest_in(std::string_view start, std::string_view end) const {
  if (cells_.empty()) return unknown_until_;
  const bool one_key = end.size() == start.size() + 1 && end.starts_with(start) && end.back() == '\0';
  revision_t bound{UINT64_MAX};
  each_cell(shared_prefix(start, end), one_key,
            [&](std::size_t place) { bound = std::min(bound, cells_[place]); });
  return std::max(bound, unknown_until_);
}

std::vector<deletion_summary::cell> deletion_summary::cells() const {
  std::vector<cell> used;
  for (std::size_t place = 0; place < cells_.size(); ++place)
    if (cells_[place]) used.push_back({static_cast<std::uint16_t>(place), cells_[place]});
  return used;
}

} // namespace troupe::storage
