#pragma once

// Keeps the replicated state within its memory quota and the nodes' memory limits: the leader compacts
// history, and raises and clears the memory alarm. While the alarm is on, every node refuses writes that
// could grow the state (admission.hpp).

#include "actors/raft/resources/history_policy.hpp"
#include "actors/raft/resources/memory_policy.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <map>
#include <optional>

namespace troupe {

class memory_space {
public:
  explicit memory_space(raft_context& ctx);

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

  /// Logical bytes that the state may have: the smallest quota of all voters.
  std::uint64_t quota() const { return policy_.quota(); }
  /// Compactions that this process has proposed for revisions younger than history_limits::keep_ms.
  std::uint64_t history_cuts() const { return history_cuts_; }

private:
  void agree_on_quota();
  void watch_memory();
  bool drops_history() const;
  void watch_history();
  void compact_by_age();
  /// `cause`: why, if the revisions are not old enough. `awaited`: proposer_ waits until it is applied.
  void compact(revision_t below, std::string_view cause, bool awaited = true);
  void report_history_cut(std::int64_t left_ms, std::string_view cause);

  raft_context& ctx_;
  history_policy history_;
  memory_policy policy_;
  std::map<node_id, std::uint64_t> quotas_; ///< of the other members, by their last report
  std::uint64_t history_cuts_ = 0;
  std::optional<deadline> next_cut_warning_;
  bool warned_ = false;
  bool facts_requested_ = false;
  serial_proposer proposer_{ctx_};
};

} // namespace troupe
