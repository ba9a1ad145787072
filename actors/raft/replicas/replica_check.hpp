#pragma once

// Every node's side of the comparisons of the replicas: its callers, its hash, and what follows for it from
// the result (docs/internals/decisions/0034).

#include "actors/raft/replicas/comparison_rounds.hpp"
#include "actors/raft/requests/waiting_callers.hpp"

namespace troupe {

class replica_check {
public:
  static constexpr std::size_t requests_max = 64;
  /// A leader that knows of no earlier comparison makes the first when it has run for so long.
  static constexpr std::int64_t first_after_ms = 3'600'000;

  /// `own_state_changed` is called after ctx.replica has changed.
  replica_check(raft_context& ctx, std::function<void()> own_state_changed);

  /// The request is answered by a comparison that begins after this call.
  void accept(const request& r, const answer_sink_actor& caller);
  void accept_forwarded();
  void ordered(const node_id& leader, const hash_order& order);
  void hashed(const state_hashed& own);
  void peer_hashed(const node_id& from, const hash_answer& answer) {
    if (leading_) leading_->answered(from, answer);
  }
  void finished(const comparison_done& done);
  void peer_reported(const node_id& from, const replica_report& report);
  void peer_connected(const node_id& peer);
  void peer_lost(const node_id& peer) {
    if (leading_) leading_->peer_lost(peer);
  }
  void leader_changed();
  /// Call several times a second.
  void advance_and_refuse_overdue();
  /// Call about once a second.
  void maintain();

  void describe(cluster_status& status) const;
  /// When a comparison last quarantined a further node.
  std::int64_t quarantine_unix_ms() const { return quarantine_unix_ms_; }

private:
  static constexpr std::int64_t ask_again_ms = 1'000;
  /// Links drop messages, so a report is repeated so often, and always while this node differs.
  static constexpr unsigned repetitions = 3;

  struct waiting {
    comparison_id answered_by = {}; ///< none: no comparison has begun since
  };
  struct own_order {
    node_id leader;
    hash_order what;
  };

  void ask_leader();
  bool is_due() const;
  replica_state state_of(const node_id& id) const;
  void set_own_state(replica_state state);
  void hand_over_leadership();

  raft_context& ctx_;
  std::function<void()> own_state_changed_;
  std::optional<comparison_rounds> leading_;
  waiting_callers<waiting> waiting_{ctx_, requests_max};
  std::optional<own_order> order_; ///< that the storage actor works on
  comparison_id last_ordered_;
  std::int64_t next_ask_ms_ = 0;
  bool wants_recheck_;                     ///< it differed before its start, which may have repaired that
  std::map<node_id, replica_state> peers_; ///< of members
  std::int64_t compared_unix_ms_ = 0;
  std::ptrdiff_t quarantined_ = 0; ///< nodes, in that comparison
  std::int64_t quarantine_unix_ms_ = 0;
  std::optional<deadline> first_due_;
  unsigned reports_left_ = 0;
};

} // namespace troupe
