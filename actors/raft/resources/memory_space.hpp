#pragma once

// Keeps the replicated state within its memory quota and the nodes' memory limits: the leader compacts
// history, and raises and clears the memory alarm. While the alarm is on, every node refuses writes that
// could grow the state (admission.hpp).

#include "actors/raft/raft_context.hpp"
#include "actors/raft/resources/history_policy.hpp"
#include "actors/raft/resources/memory_policy.hpp"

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
  /// Answers facts_request.
  void facts_received(const storage_facts& now);
  /// A snapshot of the leader has replaced the state, and with it the history.
  void state_replaced();
  void leader_changed() { proposed_ = {}; }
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
  /// As propose_compaction(); the next proposal of this class waits until the entry is applied.
  void compact(revision_t below, std::string_view cause);
  /// `cause`: why, if the revisions are not old enough.
  std::optional<index_t> propose_compaction(revision_t below, std::string_view cause);
  void report_history_cut(std::int64_t left_ms, std::string_view cause);
  /// One entry at a time: its effect is unknown until it is applied.
  bool may_propose() const { return ctx_.leads() && ctx_.facts.applied >= proposed_; }

  raft_context& ctx_;
  history_policy history_;
  memory_policy policy_;
  std::map<node_id, std::uint64_t> quotas_; ///< of the other members, by their last report
  std::uint64_t history_cuts_ = 0;
  std::optional<deadline> next_cut_warning_;
  bool warned_ = false;
  bool facts_requested_ = false;
  index_t proposed_; ///< the newest entry that this leader proposed here
};

} // namespace troupe
