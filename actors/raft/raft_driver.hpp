#pragma once

// The Raft actor without CAF: its parts, each with its own state, and the events that concern several parts.
// raft_actor.cpp calls it for each message, and sends the messages of the raft_outbox.
//
// What a part needs only as the leader is in its `leading_`, which each change of leader or term destroys.
// That happens with the core's next output, so a part still checks raft_context::leads() before it acts.

#include "actors/raft/clean_stop.hpp"
#include "actors/raft/commit_notices.hpp"
#include "actors/raft/core_start.hpp"
#include "actors/raft/first_administrator.hpp"
#include "actors/raft/leases/lease_parts.hpp"
#include "actors/raft/members/leader_loss.hpp"
#include "actors/raft/members/leader_transfers.hpp"
#include "actors/raft/members/level_upgrade.hpp"
#include "actors/raft/members/member_changes.hpp"
#include "actors/raft/raft_context.hpp"
#include "actors/raft/replicas/backup_schedule.hpp"
#include "actors/raft/replicas/replica_check.hpp"
#include "actors/raft/requests/access_gate.hpp"
#include "actors/raft/requests/access_listings.hpp"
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
  // One for each message of the actor; raft_messages.hpp names the senders.
  void handle(peer_input& in);
  void handle(const persisted_notice& p);
  void handle(applied_notice& notice);
  void handle(const tick& t);
  void handle(const search_parts& parts);
  void handle(index_congestion& now) { writes_.paced().congestion_changed(std::move(now.keys)); }
  void handle(const uploader_ready&) { backups_.uploader_started(); }
  void handle(end_backup) { backups_.end(); }
  void handle(const upload_progress& progress) { backups_.uploader_reported(progress); }
  void handle(const state_hashed& own) { replicas_.hashed(own); }
  void handle(const prepare_stop&);
  void handle(const search_report& r) { search_.reported(r.status); }
  void handle(const cluster_formed& f) { start_.formed(f); }
  void handle(cluster_forming& f) { ctx_.forming = std::move(f); }
  void handle(const peer_state& p);
  void handle(const joiner_state& j);
  void handle(const log_reset_done& r) { snapshots_.log_was_reset(r); }
  void handle(const log_health& now) { disk_.log_changed(now); }
  void handle(entries_loaded& l);
  void handle(const snapshot_report& r) { snapshots_.reported(r); }
  void handle(snapshot_damaged) { snapshots_.replace_newest(); }
  void handle(const log_damaged& found) { snapshots_.replace_log(found); }
  void handle(snapshot_piece& p);
  void handle(const chunk_stored& c);
  void handle(const snapshot_received& r);
  // Responses to its own requests.
  void handle(const storage_facts& now);
  void handle(const all_leases& known) { leases_.expiry.leases_known(known.leases); }
  void handle(const work_estimates& found) { writes_.estimated(found); }
  void handle(log_started) { start_.first_entry_recorded(); }
  void handle(const level_in_force& now) { upgrade_.recorded(now.level); }

  /// Carries out the output of the core (raft_output.cpp).
  void process_ready();
  /// Call after each event: sends the answers, and schedules process_ready().
  void finish_turn();

  cluster_status status() const;

private:
  struct request_dispatch;
  struct peer_dispatch;

  void accept(const request& r, const answer_sink_actor& caller);
  void submit_accepted();
  void submit_waiting();
  void maintain();
  // raft_output.cpp
  void carry_out(raft::output& out);
  void leadership_changed();
  void report_members();

  raft_context ctx_;
  core_start start_{ctx_};
  client_writes writes_{ctx_};
  client_reads reads_{ctx_};
  access_gate gate_{ctx_, reads_, [this](auto& r, auto& caller) { accept(r, caller); }};
  lease_parts leases_{ctx_, reads_};
  first_administrator first_admin_{ctx_, reads_};
  leader_transfers transfers_{ctx_};
  clean_stop stop_{ctx_};
  commit_notices committed_{ctx_};
  member_changes members_{ctx_, reads_};
  snapshot_schedule snapshots_;
  disk_space disk_{ctx_, snapshots_};
  memory_space memory_{ctx_};
  level_upgrade upgrade_{ctx_, disk_};
  search_services search_{ctx_};
  leader_loss without_leader_{ctx_};
  disk_stall stall_{ctx_};
  access_listings listings_{ctx_};
  replica_check replicas_{ctx_, [this] { backups_.leader_changed(); }};
  backup_schedule backups_{ctx_, reads_, snapshots_, replicas_};

  /// This is what was last sent to the peer identity actor.
  struct {
    std::pair<raft::log_position, bool>
        newest; ///< the entry of the newest membership, and whether it is committed
    bool needs_commit =
        true; ///< The leader has changed, and a read replica greets the next with its commit index.
  } members_reported_;
  node_id last_leader_; ///< with last_term_: as of the last leadership_changed()
  term_t last_term_;
  term_t leader_term_; ///< of the last known leader
  std::uint64_t leader_changes_ = 0;
  commit_timer commits_;
  std::int64_t next_sweep_ms_ = 0;
  std::int64_t next_maintenance_ms_ = 0;
  bool has_known_leader_ = false;
};

} // namespace troupe
