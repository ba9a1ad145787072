#pragma once

// When the leader raises and clears the memory alarm, and when it compacts all history to free memory.

#include <algorithm>
#include <cstdint>

namespace troupe {

/// Pure. Bytes are logical ones (storage::state_machine::logical_bytes).
class memory_policy {
public:
  static constexpr unsigned history_percent = 75;
  /// From this share of the quota on a warning is logged.
  static constexpr unsigned warn_percent = 80;
  /// From this share on no old revisions are kept. The alarm, raised at the quota, is cleared below this
  /// share, so that it does not change with every write.
  static constexpr unsigned low_percent = 90;

  explicit memory_policy(std::uint64_t quota_bytes) : quota_(quota_bytes) {}
  void set_quota(std::uint64_t bytes) { quota_ = bytes; }

  bool warns(std::uint64_t bytes) const { return bytes >= part(warn_percent); }
  /// Whether to compact all history: old revisions are removed before writes are refused.
  bool compacts_history(std::uint64_t bytes, bool alarm) const { return alarm || bytes >= part(low_percent); }
  /// Whether the alarm has to be on. `alarm`: whether it is on now.
  bool alarms(std::uint64_t bytes, bool alarm) const { return bytes >= (alarm ? part(low_percent) : quota_); }
  /// What history may take beside the newest values, so that it causes no warning.
  std::uint64_t room_for_history(std::uint64_t newest_bytes) const {
    return part(history_percent) - std::min(newest_bytes, part(history_percent));
  }
  std::uint64_t quota() const { return quota_; }

private:
  std::uint64_t part(unsigned percent) const { return quota_ / 100 * percent + quota_ % 100 * percent / 100; }

  std::uint64_t quota_;
};

} // namespace troupe
