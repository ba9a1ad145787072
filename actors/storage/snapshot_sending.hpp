#pragma once

// Reads the parts of snapshots that followers and backups ask for.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_sending {
public:
  snapshot_sending(snapshotter_context& ctx, kept_snapshots& kept, open_snapshots& open)
      : ctx_(ctx), kept_(kept), open_(open) {}

  /// Reads a part of a snapshot for a follower, and sends it to the Raft actor as a snapshot_piece. If the
  /// snapshot that was asked for is neither open nor the newest, the piece is the beginning of the newest.
  /// The piece is not `ok` if no snapshot can be opened. If the read fails, no piece is sent. Errors of
  /// opening and reading go to kept_snapshots::read_failed(), which stops the node unless the file is damaged
  /// or missing.
  void send_piece(const raft::snapshot_request& asked);
  /// Answers a client with the next part of its backup; offset 0 begins with the newest snapshot. Refuses it
  /// if there is no snapshot, too many backups are open, its file is damaged or no longer open, or a value on
  /// disk cannot be read. A backup that begins while the newest snapshot is damaged gets an empty part, so
  /// that the client asks again. Any other error stops the node.
  void read_backup(const backup_read& asked);
  /// Closes the snapshots before the newest if no follower has asked for a piece for a minute, so that their
  /// values can be erased. Call it with each background check: it counts twelve calls as a minute.
  void close_unused();

private:
  /// Returns the snapshot with the index `wanted` if that is still open, and otherwise the newest, which it
  /// opens if need be. Returns null if there is none, or it cannot be opened.
  storage::snapshot_source* source_for(index_t wanted);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  open_snapshots& open_;
  unsigned checks_since_piece_ = 0;
};

} // namespace troupe
