#pragma once

// Tells the WAL writer what is committed, for the watermark (storage/log/watermark.hpp): a few times a second
// rather than with each write, and before each apply once the node is stopping.

#include "actors/raft/raft_context.hpp"

#include <cstdint>

namespace troupe {

class commit_notices {
public:
  static constexpr std::int64_t period_ms = 200; ///< the least time between two notices, until the stop

  explicit commit_notices(raft_context& ctx) : ctx_(ctx) {}

  /// Records that the entries up to `last` are about to be applied, so they are committed and durable.
  void applying(const entry& last) {
    committed_ = {last.term, last.index};
    if (stopping_) send();
  }
  /// Sends a notice if more is committed, and period_ms have passed since the last one.
  void time_passed() {
    if (ctx_.now_ms >= next_ms_) send();
  }
  /// Sends a notice now, and from now on with each applying(). The WAL writer ends after the Raft actor, and
  /// so learns of every entry that was applied.
  void stopping() {
    stopping_ = true;
    send();
  }

private:
  /// Sends log_committed to the WAL writer, unless it has been told this position already.
  void send() {
    if (committed_ == sent_) return;
    sent_ = committed_;
    next_ms_ = ctx_.now_ms + period_ms;
    ctx_.out.send(log_committed{committed_});
  }

  raft_context& ctx_;
  raft::log_position committed_;
  raft::log_position sent_;
  std::int64_t next_ms_ = 0;
  bool stopping_ = false;
};

} // namespace troupe
