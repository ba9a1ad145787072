#pragma once

// Carries out the memory_verdict for the cluster, by the smallest quota of its voters: the leader raises and
// clears the memory alarm, and has history dropped. While the alarm is on, every node refuses writes that
// could grow the state (admission.hpp).

#include "actors/raft/resources/history_compactor.hpp"

#include <map>

namespace troupe {

class memory_space {
public:
  explicit memory_space(raft_context& ctx) : ctx_(ctx) {}

  /// Precondition: there is a core.
  void peer_reported(const node_id& peer, const peer_health& health);
  /// Call when ctx.facts has changed with an applied batch.
  void applied();
  /// Call when ctx.facts has the answer to facts_request.
  void facts_received();
  /// A snapshot of the leader has replaced the state, and with it the history.
  void state_replaced();
  /// Call about once a second.
  void maintain();

  std::uint64_t history_cuts() const { return history_.cuts(); }

private:
  void agree_on_quota();
  void watch_memory();

  raft_context& ctx_;
  serial_proposer proposer_{ctx_};
  history_compactor history_{ctx_, proposer_};
  std::map<node_id, std::uint64_t> quotas_; ///< of the other members, by their last report
  bool warned_ = false;
  bool facts_requested_ = false;
};

} // namespace troupe
