#pragma once

// Writes a snapshot of this node's state. It asks the storage actor for one chunk at a time, so the
// snapshotter handles other messages in between.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_writing {
public:
  snapshot_writing(snapshotter_context& ctx, kept_snapshots& kept) : ctx_(ctx), kept_(kept) {}

  /// Begins a snapshot by asking the storage actor for a read view; a snapshot_report tells the Raft actor
  /// the outcome. With `keep_only_newest`, it first calls kept_snapshots::free_space(). Does nothing while a
  /// snapshot is being written, whose report then answers this trigger too.
  void begin(const snapshot_trigger& asked);

  // The answers of the storage actor.
  /// Begins the file, and asks for the first chunk. If nothing was applied since the newest snapshot, and
  /// that is sparse or full as the trigger asks, it reports that one instead. Gives up if no read view was
  /// free. An error of the disk goes to write_failed(), which may stop the node. Precondition: begin() has
  /// asked for this view, and the snapshot has not been given up.
  void view_opened(const read_view_opened& opened);
  /// Appends the chunk, which it moves from, and then asks for the next one or finishes the file. Gives up if
  /// the read view has expired. An error of the disk, also an unreadable value in a full snapshot, goes to
  /// write_failed(), which may stop the node. Ignores the chunk if no snapshot is being written.
  void chunk_arrived(read_view_chunk& chunk);
  /// Gives up the present snapshot, if any, because a request to the storage actor has failed or timed out.
  void storage_failed(const std::string& why);

private:
  struct unfinished {
    snapshot_trigger asked;
    std::uint64_t read_view = 0; ///< the number of the read view; 0 until it is open
    std::optional<storage::snapshot_writer> writer = {};
  };

  /// Writes a chunk to the file. A sparse snapshot only refers to the values on disk; for a full one they are
  /// read and included.
  result<void> append(storage::sparse_chunk chunk);
  /// Makes the file durable, after the values that a sparse one refers to, adds it to the kept snapshots, and
  /// reports it. An error of the disk goes to write_failed() instead.
  void finish();
  /// Closes the read view and forgets the present snapshot. That also removes its file if it is unfinished.
  void close_view();
  /// Discards the present snapshot, logs why, and reports the failure to the Raft actor.
  void give_up(std::string why, bool disk_full = false);
  /// Gives up after an error of the disk. If it is full, the snapshot is tried again later. After any other
  /// error the content on disk is unknown, and the node stops.
  void write_failed(const error& why);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  std::optional<unfinished> current_;
};

} // namespace troupe
