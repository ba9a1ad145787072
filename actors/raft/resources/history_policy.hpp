#pragma once

// When the leader compacts history: old revisions stay readable until they are too old, too many, or take too
// many bytes of memory.

#include "base/ids.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

namespace troupe {

/// History beyond any of these limits is compacted.
struct history_limits {
  std::int64_t keep_ms = 5 * 60 * 1000;
  std::uint64_t keep_revisions = 1'000'000;
  std::uint64_t keep_bytes = std::uint64_t{800} << 20;
  /// etcd's clients may watch from the revision that they have just read, and compacting it drops its
  /// deletions.
  bool keep_newest_deletions = false;
  bool uses_free_quota = false; ///< keep_bytes is only the least that is kept
};

/// Remembers which revision was current at what time, and after how many bytes of history: at most
/// samples_max samples of each, or 160 with uses_free_quota. Pure; one owner.
class history_policy {
public:
  static constexpr std::size_t samples_max = 64;

  explicit history_policy(const history_limits& limits) : limits_(limits) {}

  /// Call about once a second while this node leads. Returns the revision to compact to, by age and by
  /// number; none when there is too little to compact for a command.
  std::optional<revision_t> due(std::int64_t now_ms, revision_t current, revision_t compacted) {
    auto period_ms = limits_.keep_ms / static_cast<std::int64_t>(samples_max / 2) + 1;
    if (by_time_.empty() || now_ms - by_time_.back().first >= period_ms) {
      by_time_.emplace_back(now_ms, current);
      if (by_time_.size() > samples_max) by_time_.pop_front();
    }
    revision_t target;
    while (!by_time_.empty() && now_ms - by_time_.front().first >= limits_.keep_ms) {
      target = by_time_.front().second;
      by_time_.pop_front();
    }
    auto keep = limits_.keep_revisions;
    if (current.value > keep && target.value < current.value - keep) {
      // In steps of a tenth, so that a steady stream of writes does not cause a steady stream of compactions.
      auto by_count = current - keep;
      if (by_count.value >= compacted.value + keep / 10 + 1) target = by_count;
    }
    if (target <= compacted) return std::nullopt;
    return target;
  }

  /// Call on every node after each applied batch, because any node may become the leader. `bytes_ever`: bytes
  /// that have become history so far; `bytes`: those of them that are still in memory
  /// (storage::state_machine::history_bytes_ever). Returns the revision to compact to when there are too
  /// many, and the same one until it is compacted. `room`: memory_verdict::history_room.
  std::optional<revision_t> due_by_bytes(std::uint64_t bytes_ever, std::uint64_t bytes, revision_t current,
                                         revision_t compacted, std::uint64_t room = 0) {
    const auto keep_bytes = std::max(limits_.keep_bytes, limits_.uses_free_quota ? room : 0);
    if (by_bytes_.empty()) by_bytes_.emplace_back(bytes_ever - std::min(bytes, bytes_ever), compacted);
    if (bytes_ever >= by_bytes_.back().first + keep_bytes / (samples_max / 4))
      by_bytes_.emplace_back(bytes_ever, current);
    // The first sample stands for what is compacted already.
    while (by_bytes_.size() > 1 && by_bytes_[1].second <= compacted)
      by_bytes_.pop_front();
    if (bytes_ever <= by_bytes_.front().first + keep_bytes) return std::nullopt;
    // A quarter of the limit more than necessary, so that the next compaction is not due at once.
    auto kept = keep_bytes / 4 * 3;
    for (auto& [before, revision] : by_bytes_)
      if (revision > compacted && bytes_ever <= before + kept) return revision;
    return current > compacted ? std::optional{current} : std::nullopt;
  }

  /// If a compaction to `target` drops revisions that are younger than keep_ms: at most how long the history
  /// is then. Knows only the time since the first call of due().
  std::optional<std::int64_t> cut_short_to(revision_t target, std::int64_t now_ms) const {
    const auto kept = std::ranges::partition_point(by_time_, [&](auto& one) { return one.second < target; });
    if (kept == by_time_.begin()) return std::nullopt;
    const auto age_ms = now_ms - std::prev(kept)->first;
    return age_ms < limits_.keep_ms ? std::optional{age_ms} : std::nullopt;
  }

private:
  history_limits limits_;
  std::deque<std::pair<std::int64_t, revision_t>> by_time_;   ///< when the revision was current
  std::deque<std::pair<std::uint64_t, revision_t>> by_bytes_; ///< bytes_ever when it was current
};

} // namespace troupe
