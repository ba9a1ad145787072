#include "actors/search/lost_ranges.hpp"

namespace troupe {

namespace {

/// An empty end lies behind all keys.
bool ends_behind(const std::string& end, std::string_view key) {
  return end.empty() || end > key;
}

} // namespace

std::pair<lost_ranges::range_map::const_iterator, lost_ranges::range_map::const_iterator>
lost_ranges::overlapping(const key_ranges::range& keys) const {
  auto first = by_start_.upper_bound(keys.start);
  if (first != by_start_.begin() && ends_behind(std::prev(first)->second.end, keys.start)) --first;
  return {first, keys.end.empty() ? by_start_.end() : by_start_.lower_bound(keys.end)};
}

void lost_ranges::add(key_ranges::range keys, earlier_progress before) {
  const auto [first, end] = overlapping(keys);
  for (auto next = first; next != end; ++next) {
    keys.start = std::min(keys.start, next->first);
    if (!keys.end.empty() && ends_behind(next->second.end, keys.end)) keys.end = next->second.end;
    before = older(before, next->second.before);
  }
  by_start_.erase(first, end);
  by_start_.emplace(std::move(keys.start), lost{std::move(keys.end), std::move(before)});
}

earlier_progress lost_ranges::remove(const key_ranges::range& keys) {
  const auto [first, end] = overlapping(keys);
  if (first == end) return nullptr;
  auto before = progress_of(keys);
  const auto [lowest_start, lowest] = *first;
  const auto highest = std::prev(end)->second;
  by_start_.erase(first, end);
  if (lowest_start < keys.start) by_start_.emplace(lowest_start, lost{keys.start, lowest.before});
  if (!keys.end.empty() && ends_behind(highest.end, keys.end)) by_start_.emplace(keys.end, highest);
  return before;
}

bool lost_ranges::contains(std::string_view key) const {
  const auto after = by_start_.upper_bound(key);
  return after != by_start_.begin() && ends_behind(std::prev(after)->second.end, key);
}

earlier_progress lost_ranges::progress_of(const key_ranges::range& keys) const {
  earlier_progress oldest;
  for (auto [next, end] = overlapping(keys); next != end; ++next)
    oldest = older(oldest, next->second.before);
  return oldest;
}

key_ranges::range lost_ranges::next_after(const std::optional<std::string>& key) const {
  auto next = key ? by_start_.upper_bound(*key) : by_start_.begin();
  if (next == by_start_.end()) next = by_start_.begin();
  return {next->first, next->second.end};
}

} // namespace troupe
