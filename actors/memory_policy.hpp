#pragma once

// The thresholds of memory, and what follows from them (decision 8). The *limit* bounds the resident bytes of
// one process, and the *quota* the logical bytes of the replicated state. Pure.

#include <algorithm>
#include <cstdint>

namespace troupe {

/// In percent of the limit.
enum class memory_mark : unsigned {
  tight = 64,     ///< from here on caches shrink, and freed memory returns to the system at once
  low = 72,       ///< from here on history is dropped; below it a full node takes writes again
  full = 76,      ///< writes that grow the state are refused
  in_flight = 82, ///< writes wait if they and the values that are not indexed yet could reach it
  ceiling = 94,   ///< the search indexes are given up, and a single large write is refused
};
/// In percent of the quota.
enum class quota_mark : unsigned {
  history = 75, ///< history that uses the free quota stops here, so that it causes no warning
  warning = 80,
  low = 90,   ///< from here on history is dropped; below it the alarm is cleared
  full = 100, ///< the alarm is raised
};

constexpr std::uint64_t bytes_at(memory_mark mark, std::uint64_t limit) {
  return limit / 100 * static_cast<unsigned>(mark);
}
constexpr std::uint64_t bytes_at(quota_mark mark, std::uint64_t quota) {
  const auto percent = static_cast<unsigned>(mark);
  return quota / 100 * percent + quota % 100 * percent / 100;
}
/// 0 if the mark is passed.
constexpr std::uint64_t bytes_below(auto mark, std::uint64_t limit, std::uint64_t taken) {
  return bytes_at(mark, limit) - std::min(bytes_at(mark, limit), taken);
}

/// How much a node that is not full may grow until it has been measured again.
constexpr std::uint64_t memory_headroom(std::uint64_t limit, std::uint64_t used) {
  return bytes_below(memory_mark::in_flight, limit, std::min(used, bytes_at(memory_mark::full, limit)));
}
constexpr std::uint64_t writable_bytes(std::uint64_t headroom, std::uint64_t on_the_way) {
  constexpr unsigned growth_max = 12; // of a written byte, in buffers, state and indexes together
  return headroom / growth_max - std::min(headroom / growth_max, on_the_way);
}

struct memory_measurements {
  std::uint64_t logical = 0;   ///< storage::state_machine::logical_bytes
  std::uint64_t history = 0;   ///< of these
  std::uint64_t unindexed = 0; ///< of these
  std::uint64_t used = 0;      ///< resident bytes, less those that the allocator will use again
  bool alarm = false;          ///< in the replicated state
  bool was_full = false;       ///< by the last verdict
  bool peer_full = false;
  bool indexes_building = false;
};

struct memory_settings {
  std::uint64_t limit = 0; ///< 0: there is none
  std::uint64_t quota = 0;
  bool history_uses_free_quota = false;
  /// History fills no more of the quota than this. Near the limit it would be dropped as a whole.
  std::uint64_t history_quota = UINT64_MAX;
};

struct memory_verdict {
  bool alarm = false;                    ///< it has to be on
  bool drop_history = false;             ///< all of it
  std::uint64_t history_room = 0;        ///< beside the newest values
  std::uint64_t write_room = UINT64_MAX; ///< writes beyond so many bytes in flight are held
  std::uint64_t charged = 0;             ///< logical bytes that count against the quota
  bool warn = false;
  bool quota_reached = false;
  bool full = false;     ///< this node, by its limit
  bool any_full = false; ///< this node or a peer
};

/// History goes before writes are refused. What is full stays so until it is below the low mark, so that the
/// alarm does not change with every write.
constexpr memory_verdict judge_memory(const memory_measurements& now, const memory_settings& settings) {
  const auto [limit, quota, history_is_free, history_quota] = settings;
  memory_verdict v;
  // History that fills the free quota must not stop a burst of writes that outruns its compaction.
  v.charged = now.logical - (history_is_free ? now.history : 0);
  v.warn = v.charged >= bytes_at(quota_mark::warning, quota);
  v.quota_reached = v.charged >= bytes_at(now.alarm ? quota_mark::low : quota_mark::full, quota);
  v.history_room =
      bytes_below(quota_mark::history, std::min(quota, history_quota), now.logical - now.history);
  v.drop_history = now.alarm || now.logical >= bytes_at(quota_mark::low, quota);
  if (limit != 0) {
    v.full = now.used >= bytes_at(now.was_full ? memory_mark::low : memory_mark::full, limit);
    v.drop_history |= now.used >= bytes_at(memory_mark::low, limit) && now.history >= limit / 100;
    v.write_room = writable_bytes(memory_headroom(limit, now.used), now.unindexed);
  }
  v.any_full = v.full || now.peer_full;
  // After a restart there only seems to be room, until the indexes are back.
  v.alarm = v.quota_reached || v.any_full || (now.alarm && now.indexes_building);
  return v;
}

} // namespace troupe
