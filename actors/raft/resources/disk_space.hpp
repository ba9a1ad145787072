#pragma once

// What a node does while its disk is full: it tells the other nodes, writes a snapshot that frees log space,
// and as the leader transfers its leadership to a node with space.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"

#include <map>

namespace troupe {

class disk_space {
public:
  disk_space(raft_context& ctx, snapshot_schedule& snapshots) : ctx_(ctx), snapshots_(snapshots) {}

  /// From the WAL writer.
  void log_changed(const log_health& now);
  /// From another node.
  void peer_reported(const node_id& peer, bool disk_full);
  void peer_connected(const connected_peer& peer);
  void peer_lost(const node_id& peer) { full_peers_.erase(peer); }
  /// Sends peer_health to all. maintain() does so too.
  void tell_peers();
  /// Call about once a second.
  void maintain();

  /// Whether the disk of this member is full, as far as this node was told.
  bool is_full(const node_id& member) const;

private:
  void state_health(const connected_peer& to);
  void free_space();
  void transfer_leadership();

  raft_context& ctx_;
  snapshot_schedule& snapshots_;
  std::map<node_id, deadline> full_peers_; ///< until when the peer's statement counts
  std::int64_t next_snapshot_ms_ = 0;      ///< when a snapshot may next be written to free space
};

} // namespace troupe
