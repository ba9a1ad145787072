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
  /// It also does when its patience is used up. That falls while a write waits for a minority of the voters,
  /// and otherwise rises again up to this.
  static constexpr std::int64_t patience_ms = 3'000;

  explicit apply_backlogs(raft_context& ctx) : ctx_(ctx) {}

  /// The entries up to this one have been sent to the storage actor.
  void applying(index_t last) { sent_ = last; }
  /// Call it when entries have been applied.
  void applied();
  /// Call it with each tick. `holds_write` says that a costly write waits for nothing but the peers.
  void time_passed(bool holds_write);
  void peer_reported(const node_id& from, const apply_backlog& report);
  void peer_lost(const node_id& id) { behind_.erase(id); }
  /// A costly write of this work is on its way.
  void admitted(storage::work_t work) { admitted_ += behind_.empty() ? 0 : work; }
  /// Returns how much of write_work_limits::window the backlogs of the peers take. They leave a quarter of it
  /// at first, so that a writer that has not caused them can still put a large value.
  storage::work_t charge() const {
    return behind_.empty() ? 0 : ctx_.options.write_work.window / 4 * 3 + admitted_;
  }

private:
  bool is_voter(const node_id& id) const;
  void tell_peers(bool has_backlog);
  void judge_own_backlog();

  raft_context& ctx_;
  index_t sent_;
  index_t sent_by_last_tick_;
  index_t committed_by_last_tick_;
  std::int64_t last_tick_ms_ = 0;
  bool has_backlog_ = false;
  std::set<node_id> behind_;     ///< These peers have a backlog, and are waited for.
  storage::work_t admitted_ = 0; ///< since `behind_` was last empty
  std::int64_t waited_ms_ = 0;   ///< by the write that is held now
  std::int64_t patience_left_ms_ = patience_ms;
};

} // namespace troupe
