#pragma once

// Flushes of the continuous backup: requests that wait for an upload which begins after them. The node that
// was asked forwards the request to the leader. There backup_schedule uploads in *rounds*, and reports them
// here.

#include "actors/raft/requests/waiting_callers.hpp"

#include <vector>

namespace troupe {

class backup_flushes {
public:
  explicit backup_flushes(raft_context& ctx) : ctx_(ctx) {}

  // On the node that was asked.
  /// Lets a flush request wait, or refuses it if too many do. The next ask_and_refuse_overdue() forwards it.
  void accept(const request& r, const answer_sink_actor& caller);
  /// Answers the caller with the archived revision, or refuses it with the leader's problem. Ignores an
  /// answer for another incarnation, or for a request that no longer waits.
  void leader_answered(const flush_done& done);
  /// Refuses the requests whose timeout has passed, and forwards each of the others to the leader every
  /// ask_again_ms. Refuses them if the leader's version has no flushes. Call it several times a second.
  void ask_and_refuse_overdue();

  // On the leader.
  /// Notes a flush for the next round; `from` may be this node. Answers at once with a problem if this node
  /// has no backup target. Ignores the flush if this node does not lead, has it already, or has too many.
  void accept_forwarded(const node_id& from, const forward_flush& flush);
  /// Returns whether a flush waits that has arrived after the last round began.
  bool wants_round() const { return asked_.size() > in_round_; }
  /// Assigns all flushes that wait to the round that begins now.
  void round_begins() { in_round_ = asked_.size(); }
  /// Returns whether a flush waits for the outcome of a round that has begun.
  bool round_is_awaited() const { return in_round_ != 0; }
  /// Answers the flushes that arrived before the last round began. An empty `problem` means that the archive
  /// reaches the revision `archived`. With any other, they are refused.
  void round_ended(revision_t archived, const std::string& problem);
  /// Forgets the flushes that this node has noted as the leader. Their nodes ask again.
  void leader_changed();

private:
  static constexpr std::size_t waiting_max = 64;
  static constexpr std::int64_t ask_again_ms = 1'000;
  struct waiting_flush {
    std::int64_t ask_at_ms = 0; ///< when it is next forwarded to the leader
  };

  /// Gives the answer to the node that has asked, which may be this one. Drops it if that is not connected.
  void answer_node(const node_id& to, flush_done done);

  raft_context& ctx_;
  waiting_callers<waiting_flush> waiting_{ctx_, waiting_max};
  std::vector<std::pair<node_id, forward_flush>> asked_; ///< at most waiting_max; others ask again
  std::size_t in_round_ = 0; ///< The first so many of them wait for the present round.
};

} // namespace troupe
