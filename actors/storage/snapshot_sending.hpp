#pragma once

// Reads the parts of snapshots that followers and backups ask for.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_sending {
public:
  snapshot_sending(snapshotter_context& ctx, kept_snapshots& kept, open_snapshots& open)
      : ctx_(ctx), kept_(kept), open_(open) {}

  void send_piece(const raft::snapshot_request& asked);
  void read_backup(const backup_read& asked);
  /// Closes the older snapshots if no follower has asked for a minute, so that their values can be erased.
  /// Call it with each background check.
  void close_unused();

private:
  storage::snapshot_source* source_for(index_t wanted);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  open_snapshots& open_;
  unsigned checks_since_piece_ = 0;
};

} // namespace troupe
