#pragma once

// The health of the disk that holds the log, as the WAL writer sees it: when the log's reserve is released
// and acquired again (storage/log/space_reserve.hpp), and what the Raft actor is told (log_health).

#include "actors/messages/wal_writer_messages.hpp"
#include "storage/log/wal.hpp"

#include <chrono>
#include <functional>
#include <string_view>

namespace troupe {

/// Belongs to the WAL writer and its thread. No function returns disk_full unless stated; an error means that
/// the node must stop.
class disk_health {
public:
  using send_report = std::function<void(const log_health&)>;

  /// `log` must outlive the object. `send` is called for every report.
  disk_health(storage::wal& log, send_report send);

  /// From the first time that the log has no space until it has its next segment and its reserve again.
  bool is_full() const { return full_; }
  /// Whether batches wait for disk space. The log then has no room for other entries.
  void set_waiting(bool batches_wait) { batches_wait_ = batches_wait; }

  /// Runs a step of the log that may allocate a segment. On disk_full, releases the reserve and repeats the
  /// step. disk_full: there is still no space; the step changed nothing and may be repeated later.
  template <class Step>
  result<void> with_reserve(Step step) {
    result<void> done = step();
    if (done || done.error().code != errc::disk_full) return done;
    auto released = release_reserve(done.error().detail);
    if (!released) return released.error();
    return *released ? step() : done;
  }

  /// Call once, before the first batch.
  result<void> start();
  /// Call every second: acquires the reserve if there is space for it.
  result<void> tick();
  /// A snapshot does not fit on the disk.
  result<void> make_space_for_snapshot();
  /// Compaction has removed segments.
  void on_compaction();
  /// Ends the state is_full() if the log has its next segment and its reserve, and no batch waits.
  void check_recovery();

  void report();
  /// Reports if log_health::room has changed since the last report.
  void report_room();
  /// Call every second: reports if the log was synced, or if its size or the free space have changed since
  /// the last report.
  void report_sizes();
  /// Counts a sync of the log that took this long.
  void synced(std::chrono::nanoseconds took) { syncs_.add(took); }

private:
  void set_full(bool full, std::string_view why);
  result<bool> release_reserve(std::string_view why);
  result<void> acquire_reserve();
  bool has_room() const;

  storage::wal& log_;
  send_report send_;
  bool full_ = false;
  bool batches_wait_ = false;
  /// Ticks before the reserve may be acquired again, so that a snapshot can use its space first.
  unsigned pause_ticks_ = 0;
  duration_histogram syncs_;
  log_health reported_;
};

} // namespace troupe
