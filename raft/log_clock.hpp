#pragma once

// Log time: the time that leaders write into entries. Sessions and idempotency keys expire by it.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

namespace troupe::raft {

/// Log time as one node knows it, in milliseconds: the newest time in its log, plus the time on its own clock
/// since that entry arrived. So log time continues across changes of the leader, never runs faster than the
/// leaders' clocks, and does not depend on any wall clock: ten minutes of log time are at least ten minutes.
/// It stops only while no node runs, or while the leader's process is halted: an entry is stamped with the
/// time of the last tick, and what it is to last must not be over with the next one.
/// docs/internals/decisions/0014 says why log time is not a date.
class log_clock {
public:
  /// `newest`: the largest time in the log or the snapshot. `step_max_ms`: log time goes on by at most so
  /// much with one tick.
  explicit log_clock(std::int64_t newest, std::int64_t step_max_ms = std::numeric_limits<std::int64_t>::max())
      : newest_(newest), step_max_ms_(step_max_ms) {}

  /// The present time of a clock that never jumps; its zero has no meaning.
  void tick(std::int64_t clock_ms) {
    if (clock_ms > ticked_at_)
      clock_ += std::min(clock_ms - std::exchange(ticked_at_, clock_ms), step_max_ms_);
    if (std::exchange(waiting_, false)) reached_at_ = clock_;
  }
  /// This node, as the leader, has written an entry with this time.
  void stamped(std::int64_t time_ms) {
    if (time_ms < newest_) return;
    newest_ = time_ms;
    reached_at_ = clock_;
  }
  /// An entry or a snapshot with this time has come from another node. The arrival time is unknown until the
  /// next tick(), because the last one may predate a pause of the process.
  void received(std::int64_t time_ms) {
    if (time_ms >= newest_) replaced(time_ms);
  }
  /// As received(), for an entry or snapshot that takes the place of entries. Their times no longer count:
  /// the other nodes have never seen them, so log time would jump if this node became the leader.
  void replaced(std::int64_t time_ms) {
    newest_ = time_ms;
    waiting_ = true;
  }
  /// The time for the next entry; never smaller than that of any entry in the log.
  std::int64_t now() const {
    if (waiting_) return newest_;
    auto passed = clock_ - reached_at_;
    return newest_ > std::numeric_limits<std::int64_t>::max() - passed ? newest_ : newest_ + passed;
  }

private:
  std::int64_t newest_;
  std::int64_t step_max_ms_;
  std::int64_t ticked_at_ = 0;  ///< the present time at the last tick
  std::int64_t clock_ = 0;      ///< the time that has passed, as far as it counts
  std::int64_t reached_at_ = 0; ///< value of clock_ when newest_ arrived
  bool waiting_ = true;         ///< the next tick() sets reached_at_
};

} // namespace troupe::raft
