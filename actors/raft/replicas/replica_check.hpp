#pragma once

// Every node's side of the comparisons of the replicas: its callers, its hash, and what follows for it from
// the result (docs/internals/decisions/0034).

#include "actors/raft/replicas/comparison_rounds.hpp"
#include "actors/raft/requests/waiting_callers.hpp"

namespace troupe {

class replica_check {
public:
  /// The most verify requests that wait on this node. Further ones are refused as overloaded.
  static constexpr std::size_t requests_max = 64;
  /// A leader that knows of no earlier comparison begins the first when its process has run for this long, or
  /// for verify_every_ms if that is shorter.
  static constexpr std::int64_t first_after_ms = 3'600'000;

  /// `own_state_changed` is called after ctx.replica has changed.
  replica_check(raft_context& ctx, std::function<void()> own_state_changed);

  /// Takes a client's verify request, and asks the leader for a comparison. The request is answered by one
  /// whose order reaches this node after this call. Refuses it at once if no leader is known, the leader's
  /// version is too old, or too many requests wait.
  void accept(const request& r, const answer_sink_actor& caller);
  /// Begins a comparison that a follower has asked for, now or after the running one. Only a leader does so.
  void accept_forwarded();
  /// Has the storage actor hash the state at the entry that the leader has named, in place of any earlier
  /// order. If the order begins a new comparison, that will answer all waiting requests. Ignores orders of
  /// earlier terms.
  void ordered(const node_id& leader, const hash_order& order);
  /// Gives this node's hash to the leader that has ordered it. Ignores it unless the newest order is for the
  /// same entry and still unanswered.
  void hashed(const state_hashed& own);
  void peer_hashed(const node_id& from, const hash_answer& answer) {
    if (leading_) leading_->answered(from, answer);
  }
  /// Logs the result of a comparison, updates the state of each compared node, which may quarantine this one,
  /// and answers the requests that wait for that result. A node returns to `agrees` only if it agrees
  /// together with a majority of the voters; otherwise its state can only get worse.
  void finished(const comparison_done& done);
  /// Records the state that a member reports of itself. Takes over its time of the last comparison if this
  /// node knows of none.
  void peer_reported(const node_id& from, const replica_report& report);
  /// Forgets the state of the peer, which may have a new data directory; if it still differs, it says so. If
  /// the peer is the leader, waiting requests ask again, since the result may be lost with the former
  /// connection.
  void peer_connected(const node_id& peer);
  void peer_lost(const node_id& peer) {
    if (leading_) leading_->peer_lost(peer);
  }
  /// Abandons any comparison that this node runs. Waiting requests ask the new leader.
  void leader_changed();
  /// Advances the leader's round, and transfers the leadership if this node is quarantined. Refuses the
  /// requests whose timeout has passed, and asks the leader again for those without a comparison. Call it
  /// several times a second.
  void advance_and_refuse_overdue();
  /// Begins the periodic comparison when it is due, and reports this node's state to its peers: always while
  /// it is not `agrees`, and otherwise a few times after a change or a new connection. A node that differed
  /// before its start asks for one comparison once it has caught up. Call it about once a second.
  void maintain();

  /// Sets the time of the last comparison in `status`, and the replica state of each member that it lists.
  void describe(cluster_status& status) const;
  /// Returns when a comparison last ended with more quarantined nodes than the one before it; 0 if this
  /// process has seen none.
  std::int64_t quarantine_unix_ms() const { return quarantine_unix_ms_; }

private:
  static constexpr std::int64_t ask_again_ms = 1'000;
  /// Links may drop messages, so a report is sent this many times, and without end while this node differs.
  static constexpr unsigned repetitions = 3;

  struct waiting {
    comparison_id answered_by = {}; ///< the comparison that will answer it; term 0: none has begun yet
  };
  struct own_order {
    node_id leader;
    hash_order what;
  };

  /// Asks the leader, which may be this node, for a comparison. Without a link to a leader nothing is sent.
  void ask_leader();
  /// Returns whether this node has to begin the periodic comparison: it leads, runs none, is not the only
  /// member, and verify_every_ms have passed since the last one. Always false if that setting is 0.
  bool is_due() const;
  /// Returns the last known state of a node, and `agrees` if none is known.
  replica_state state_of(const node_id& id) const;
  /// Changes ctx.replica, has it recorded on disk and reported to the peers, and calls own_state_changed_.
  /// While this node is quarantined, its consensus core avoids the leadership. Does nothing if the state is
  /// the same.
  void set_own_state(replica_state state);
  /// Begins a leadership transfer to any suitable node, if this node leads and no transfer is under way.
  void hand_over_leadership();

  raft_context& ctx_;
  std::function<void()> own_state_changed_;
  std::optional<comparison_rounds> leading_; ///< set while this node leads
  waiting_callers<waiting> waiting_{ctx_, requests_max};
  std::optional<own_order> order_; ///< the order that the storage actor works on
  comparison_id last_ordered_;
  std::int64_t next_ask_ms_ = 0;
  /// This node differed before its start, which may have repaired that, so it has to ask for a comparison.
  bool wants_recheck_;
  std::map<node_id, replica_state> peers_; ///< the known states of the other members
  std::int64_t compared_unix_ms_ = 0;      ///< when the last comparison ended; 0: none is known
  std::ptrdiff_t quarantined_ = 0;         ///< the number of quarantined nodes in that comparison
  std::int64_t quarantine_unix_ms_ = 0;
  std::optional<deadline> first_due_; ///< only measures the time since the first maintain()
  unsigned reports_left_ = 0;
};

} // namespace troupe
