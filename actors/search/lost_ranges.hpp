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

/// Returns the progress with the lower log index, or `a` if they are equal. If one is null, returns the
/// other.
inline earlier_progress older(const earlier_progress& a, const earlier_progress& b) {
  return !a || (b && b->applied < a->applied) ? b : a;
}

/// Does no I/O, and has one owner. No range is empty, and none overlaps another. An empty `end` lies behind
/// all keys.
class lost_ranges {
public:
  bool empty() const { return by_start_.empty(); }
  /// Marks a range as lost, for which the index has the progress `before`. Merges it with the ranges that it
  /// overlaps; the result has the oldest progress of them. Precondition: the range is not empty, and `before`
  /// is not null.
  void add(key_ranges::range keys, earlier_progress before);
  /// Removes these keys, and keeps the rest of the ranges that they cut. Returns progress_of(keys) as it was
  /// before.
  earlier_progress remove(const key_ranges::range& keys);

  bool contains(std::string_view key) const;
  /// Returns the oldest progress of the lost ranges that overlap these keys, or null if there are none.
  earlier_progress progress_of(const key_ranges::range& keys) const;
  /// Returns the first range that begins after `key`. Without such a range, or without a key, returns the
  /// first of all. Precondition: not empty().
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

  /// Returns the begin and end iterators of the ranges that overlap these keys.
  std::pair<range_map::const_iterator, range_map::const_iterator>
  overlapping(const key_ranges::range& keys) const;

  range_map by_start_;
};

} // namespace troupe
