#pragma once

// Leadership transfers on request of this node's callers and of other nodes.

#include "actors/raft/requests/waiting_callers.hpp"

namespace troupe {

class leader_transfers {
public:
  static constexpr std::size_t requests_max = 64;

  explicit leader_transfers(raft_context& ctx) : ctx_(ctx) {}

  /// Begins the transfer, or asks the leader for it. The caller is answered when another node leads, or when
  /// the transfer has failed.
  void accept(const request& r, const transfer_request& t, const answer_sink_actor& caller);
  /// A request that a follower has forwarded. There is no answer: the follower sees whether the leader
  /// changes.
  void accept_forwarded(const node_id& from, const forward_transfer& f);

  /// Answers the requests whose transfer has ended. Call after the core's output was processed.
  void advance();
  /// Refuses the requests whose deadline has passed.
  void refuse_overdue();

private:
  raft::transfer_outcome ask_leader(const node_id& to);

  struct transfer {
    node_id target; ///< empty: any other voter
    term_t term;    ///< when the request came; a successful transfer ends this term
  };

  void answer_if_ended(const waiting_callers<transfer>::waiter& t);

  raft_context& ctx_;
  waiting_callers<transfer> requests_{ctx_, requests_max};
};

} // namespace troupe
