#pragma once

// A node admits costly writes as fast as it applies them itself. A voter that is a little slower would then
// fall behind without a bound, and with it all reads and writes that it serves. So each voter tells its peers
// while committed entries wait for it, and they hold their next costly write back meanwhile. A slow replica
// must hold up nobody, so one that needs more than about twice their time, or whose disk is behind, is not
// waited for.

#include "actors/raft/raft_context.hpp"

#include <set>

namespace troupe {

class apply_backlogs {
public:
  /// A node gives up on the present backlogs when one write has waited this long for them.
  static constexpr std::int64_t wait_ms_max = 500;
  /// A node also gives up on them when its patience is used up. The patience falls by the time that a write
  /// waits for a minority of the voters, and otherwise rises with the time, up to this value.
  static constexpr std::int64_t patience_ms = 3'000;

  explicit apply_backlogs(raft_context& ctx) : ctx_(ctx) {}

  /// Records that the entries up to `last` have been sent to the storage actor.
  void applying(index_t last) { sent_ = last; }
  /// Tells the peers if this node's backlog has ended. Call it when entries have been applied.
  void applied();
  /// Judges this node's own backlog, and gives up on those of the peers if a write has waited too long. Call
  /// it with each tick. `holds_write` says that a costly write waits for nothing but the peers.
  void time_passed(bool holds_write);
  /// Begins or ends the wait for a peer; only connected voters are waited for. A report is not repeated, so
  /// if the end of a backlog is lost, this node soon gives up on it.
  void peer_reported(const node_id& from, const apply_backlog& report);
  void peer_lost(const node_id& id) { behind_.erase(id); }
  /// Records that a costly write of this work is on its way. It adds to charge() while a peer has a backlog.
  void admitted(storage::work_t work) { admitted_ += behind_.empty() ? 0 : work; }
  /// Returns how much of write_work_limits::window the backlogs of the peers take: 0 if there is none, and
  /// otherwise three quarters plus the work admitted since they began. The quarter is left so that a writer
  /// that has not caused them can still put a large value.
  storage::work_t charge() const {
    return behind_.empty() ? 0 : ctx_.options.write_work.window / 4 * 3 + admitted_;
  }

private:
  bool is_voter(const node_id& id) const;
  /// Tells all connected peers whether this node has a backlog, if that has changed.
  void tell_peers(bool has_backlog);
  /// Decides whether this node has a backlog, and tells the peers. Entries are a backlog once they have
  /// waited to be applied from one tick to the next. Only a voter reports one, and it begins none while its
  /// disk is behind.
  void judge_own_backlog();

  raft_context& ctx_;
  index_t sent_; ///< the last entry that was sent to the storage actor
  index_t sent_by_last_tick_;
  index_t committed_by_last_tick_;
  std::int64_t last_tick_ms_ = 0;
  bool has_backlog_ = false;     ///< what the peers were last told
  std::set<node_id> behind_;     ///< These peers have a backlog, and are waited for.
  storage::work_t admitted_ = 0; ///< the work admitted since `behind_` was last empty
  std::int64_t waited_ms_ = 0;   ///< how long the write that is held now has waited
  std::int64_t patience_left_ms_ = patience_ms;
};

} // namespace troupe
