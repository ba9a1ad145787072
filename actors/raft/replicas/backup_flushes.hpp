#pragma once

// Callers who wait for an upload of the continuous backup that begins after their request.

#include "actors/raft/requests/waiting_callers.hpp"

#include <vector>

namespace troupe {

class backup_flushes {
public:
  explicit backup_flushes(raft_context& ctx) : ctx_(ctx) {}

  // On the node that was asked.
  void accept(const request& r, const answer_sink_actor& caller);
  void leader_answered(const flush_done& done);
  /// Call several times a second.
  void ask_and_refuse_overdue();

  // On the leader.
  void accept_forwarded(const node_id& from, const forward_flush& flush);
  bool wants_round() const { return asked_.size() > in_round_; }
  void round_begins() { in_round_ = asked_.size(); }
  bool round_is_awaited() const { return in_round_ != 0; }
  /// Answers those who asked before the last round began.
  void round_ended(revision_t archived, const std::string& problem);
  void leader_changed();

private:
  static constexpr std::size_t waiting_max = 64;
  static constexpr std::int64_t ask_again_ms = 1'000;
  struct waiting_flush {
    std::int64_t ask_at_ms = 0;
  };

  void answer_node(const node_id& to, flush_done done);

  raft_context& ctx_;
  waiting_callers<waiting_flush> waiting_{ctx_, waiting_max};
  std::vector<std::pair<node_id, forward_flush>> asked_; ///< at most waiting_max; others ask again
  std::size_t in_round_ = 0;                             ///< the first so many of them
};

} // namespace troupe
