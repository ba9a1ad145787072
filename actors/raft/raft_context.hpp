#pragma once

// What the parts of the Raft actor share, and the only way by which they reach other actors. With a
// raft_outbox that records, each part runs in a test without an actor system.

#include "actors/answer_collector.hpp"
#include "actors/messages/peer_identity_messages.hpp"
#include "actors/raft/members/connected_peers.hpp"
#include "actors/raft/raft_actor.hpp"
#include "actors/raft/resources/memory_guard.hpp"
#include "actors/refusal_audit.hpp"
#include "base/deadline.hpp"
#include "command/command.hpp"
#include "raft/fsm.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>

namespace troupe {

/// A write to which the embedder adds vectors. It then returns the write, to be proposed.
struct embedded_write {
  troupe::request request;
  answer_sink_actor caller;
};

/// A message to another actor of this node. Its type alone determines the receiver (raft_actor.cpp).
using node_message =
    std::variant<raft::persist_batch, log_compaction, log_reset, release_log_reserve, log_committed,
                 seal_segment, raft::load_request, verify_log_part, verify_snapshot_part, apply_batch,
                 query_batch, facts_request, leases_request, work_request, watch_batch, snapshot_trigger,
                 raft::snapshot_request, raft::incoming_chunk, backup_read, close_silent, search_batch,
                 embedded_write, leadership, log_started, level_in_force, members_known, log_lost,
                 ready_to_stop, process_ready, hash_state, hash_keys, record_divergence, backup::upload_order,
                 stop_uploading, tend_values>;

/// Sends messages in the order of the calls. Called a few times in each turn of the actor, not for each
/// request.
class raft_outbox {
public:
  virtual ~raft_outbox() = default;
  virtual void send(node_message message) = 0;
  virtual void send(const connected_peer& to, link_send messages) = 0;
  virtual void send(const answer_sink_actor& caller, answer_batch answers) = 0;
};

/// Owned by raft_driver; each part holds a reference.
struct raft_context {
  raft_context(raft_options o, raft_outbox& to, const raft_start& found);

  bool has_leader() const { return core && core->leader(); }
  bool leads() const { return core && core->role() == raft::role_kind::leader; }
  /// The link to the leader; null when none is known, it is not connected, or this node leads.
  const connected_peer* leader_link() const { return core ? peers.find(core->leader()) : nullptr; }

  /// Null if the node has not reported lately.
  const node_report* report_of(const node_id& id) const;

  /// Whether writes that could grow the state are refused. The alarm follows a full node a moment later.
  bool memory_is_full() const { return facts.memory_alarm || memory.verdict().any_full; }

  /// For everything that a caller waits for.
  deadline due_in(std::int64_t ms) const { return {now_ms, ms}; }

  /// The newest feature level that this node knows the cluster to have.
  feature_level cluster_level() const { return std::max(level, facts.level); }
  bool is_below_floor() const { return cluster_level() < options.build.floor; }
  std::uint64_t own_quota() const { return std::max(options.memory_quota_bytes, options.larger_quota_bytes); }

  void send(const connected_peer& to, peer_message message);
  /// Encoded by the feature level in force, or by the floor if that is higher.
  void send(const connected_peer& to, link_send messages);
  /// Proposes a command of the leader itself, such as a compaction. Returns the index of its entry. None: the
  /// proposal was refused, and the caller tries again later.
  std::optional<index_t> propose(const command& c);
  /// As propose(), on any node. False: no leader got it. A leader may still drop what a follower sends.
  bool propose_at_leader(const command& c);
  /// Call after each event for the core. Its output is processed when all messages that are already in the
  /// mailbox have been handled, so that they share one output.
  void schedule_ready();

  const raft_options options;
  raft_outbox& out;
  std::optional<raft::fsm> core; ///< none until the cluster has formed
  answer_collector answers;      ///< sent at the end of the turn
  refusal_audit denials;
  connected_peers peers;

  // Written only by raft_driver.
  cluster_forming forming;               ///< of interest until there is a core
  std::int64_t now_ms = 0;               ///< of the last tick, on the node's steady clock
  storage_facts facts;                   ///< as the storage actor last reported
  std::optional<node_report> own_report; ///< for the peers; made anew once a second
  /// The last index of the log when the present leader was first seen. A new leader that has applied it knows
  /// everything that its predecessors committed.
  index_t leader_since;
  bool ready_scheduled = false; ///< from schedule_ready() until the driver takes the core's output

  memory_guard memory{options, facts};

  // Each is written only by the part that it names.
  log_health log;        ///< disk_space: as the WAL writer last reported
  replica_state replica; ///< replica_check: of this node, by the last comparison
  /// level_upgrade: the level by which this node writes and sends, as node.id records it soon after it is
  /// applied. After a start, facts.level can be lower until the log is applied again.
  feature_level level;
  /// core_start: how far the log that this node started with is applied without the help of other nodes.
  struct {
    index_t committed; ///< known from the disk
    index_t expected;  ///< also what a single voter is about to commit
  } replay;
  /// core_start: the peer identity actor has said that the cluster has formed, and can be sent messages.
  bool formed = false;
};

} // namespace troupe
