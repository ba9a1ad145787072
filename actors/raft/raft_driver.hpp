#pragma once

// The Raft actor without CAF: its parts, each with its own state, and the events that concern several parts.
// raft_actor.cpp calls it for each message, and sends the messages of the raft_outbox.

#include "actors/raft/clean_stop.hpp"
#include "actors/raft/commit_notices.hpp"
#include "actors/raft/core_start.hpp"
#include "actors/raft/first_administrator.hpp"
#include "actors/raft/leases/key_expiry.hpp"
#include "actors/raft/leases/lease_reads.hpp"
#include "actors/raft/members/leader_loss.hpp"
#include "actors/raft/members/leader_transfers.hpp"
#include "actors/raft/members/level_upgrade.hpp"
#include "actors/raft/members/member_changes.hpp"
#include "actors/raft/raft_context.hpp"
#include "actors/raft/replicas/backup_schedule.hpp"
#include "actors/raft/replicas/replica_check.hpp"
#include "actors/raft/requests/access_gate.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/requests/client_writes.hpp"
#include "actors/raft/requests/commit_timer.hpp"
#include "actors/raft/requests/search_services.hpp"
#include "actors/raft/resources/disk_space.hpp"
#include "actors/raft/resources/disk_stall.hpp"
#include "actors/raft/resources/memory_space.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"

#include <utility>

namespace troupe {

class raft_driver {
public:
  /// `out` has to live as long.
  raft_driver(raft_options options, raft_outbox& out, raft_start found);
  raft_driver(const raft_driver&) = delete;

  void accept_requests(request_batch& batch, const answer_sink_actor& caller);
  void peer_changed(const peer_state& p);
  void received(peer_input& in);
  void persisted(const persisted_notice& p);
  void applied(applied_notice& notice);
  void time_passed(std::int64_t now_ms);
  /// Carries out the output of the core (raft_output.cpp).
  void process_ready();
  /// Call after each event: sends the answers, and schedules process_ready().
  void finish_turn();

  cluster_status status() const;

  raft_context ctx;
  core_start start{ctx};
  client_writes writes{ctx};
  client_reads reads{ctx};
  access_gate gate{ctx, reads, [this](auto& r, auto& caller) { accept(r, caller); }};
  key_expiry expiry{ctx, reads};
  lease_reads leases{ctx, reads, expiry};
  first_administrator first_admin{ctx, reads};
  leader_transfers transfers{ctx};
  clean_stop stop{ctx};
  commit_notices committed{ctx};
  member_changes members{ctx, reads};
  snapshot_schedule snapshots;
  disk_space disk{ctx, snapshots};
  memory_space memory{ctx};
  level_upgrade upgrade{ctx, disk};
  search_services search{ctx};
  leader_loss without_leader{ctx};
  disk_stall stall{ctx};
  backup_schedule backups{ctx, reads, snapshots};
  replica_check replicas{ctx, [this] { backups.leader_changed(); }};

private:
  void accept(const request& r, const answer_sink_actor& caller);
  void submit_accepted();
  void submit_waiting();
  void maintain();
  // raft_output.cpp
  void carry_out(raft::output& out);
  void leadership_changed();
  void report_members();

  /// The entry of the newest membership, and whether it is committed, as last sent to the peer identity
  /// actor.
  std::pair<raft::log_position, bool> members_reported_;
  node_id last_leader_; ///< with last_term_: as of the last leadership_changed()
  term_t last_term_;
  term_t leader_term_; ///< of the last known leader
  std::uint64_t leader_changes_ = 0;
  commit_timer commits_;
  std::int64_t next_sweep_ms_ = 0;
  std::int64_t next_maintenance_ms_ = 0;
};

} // namespace troupe
