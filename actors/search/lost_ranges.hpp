#pragma once

// Ranges of keys whose changes the indexer no longer knows one by one. It has to compare them with the key
// space.

#include "actors/search/index_progress.hpp"

#include <map>
#include <memory>
#include <optional>

namespace troupe {

/// How far the index was before some changes. Null stands for no changes.
using earlier_progress = std::shared_ptr<const index_progress>;

/// Returns the one that is less far.
inline earlier_progress older(const earlier_progress& a, const earlier_progress& b) {
  return !a || (b && b->applied < a->applied) ? b : a;
}

/// Pure; one owner. No range is empty, and none overlaps another.
class lost_ranges {
public:
  bool empty() const { return by_start_.empty(); }
  /// It grows to contain the ranges that it overlaps.
  void add(key_ranges::range keys, earlier_progress before);
  /// Removes these keys, and returns how far the index was for the oldest of them.
  earlier_progress remove(const key_ranges::range& keys);

  bool contains(std::string_view key) const;
  /// Returns how far the index is for those of these keys that are lost.
  earlier_progress progress_of(const key_ranges::range& keys) const;
  /// Returns the first range that begins behind this key, or else the first of all. Precondition: not
  /// empty().
  key_ranges::range next_after(const std::optional<std::string>& key) const;
  /// Calls use(start) for each range.
  void each_start(const auto& use) const {
    for (const auto& one : by_start_)
      use(one.first);
  }

private:
  struct lost {
    std::string end;
    earlier_progress before;
  };
  using range_map = std::map<std::string, lost, std::less<>>;

  std::pair<range_map::const_iterator, range_map::const_iterator>
  overlapping(const key_ranges::range& keys) const;

  range_map by_start_;
};

} // namespace troupe
