#pragma once

// Stores the leader's snapshot, loads it, and hands its state to the storage actor.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_receiving {
public:
  snapshot_receiving(snapshotter_context& ctx, kept_snapshots& kept) : ctx_(ctx), kept_(kept) {}

  /// Writes a chunk of the leader's snapshot, and answers the Raft actor with chunk_stored. Offset 0 begins a
  /// new file, and discards an unfinished one. The last chunk begins the installation instead, which ends
  /// with snapshot_received. A chunk that cannot be stored, or belongs to no begun file, goes to reject(),
  /// which may stop the node. Precondition: no snapshot is being installed. The consensus core sends no chunk
  /// meanwhile.
  void store(const raft::incoming_chunk& chunk);

  // The answers of the storage actor.
  /// Frees the state that the storage actor has given up, waits for memory, and then loads the snapshot and
  /// hands it over. This blocks. A failure stops the node, which has no state left.
  void state_was_released();
  /// Makes the file the newest snapshot, sends snapshot_received to the Raft actor, and frees the former
  /// state.
  void state_was_installed(const storage_facts& facts);

private:
  struct installation {
    storage::snapshot_info file;
    /// The storage actor swaps this with its own state, which is then freed here, since that can take
    /// seconds.
    std::shared_ptr<storage::state_machine> state;
    std::int64_t leader_time_ms = 0; ///< the largest leader time in the loaded state
  };

  /// Finishes the file after its last chunk, loads it, and hands the state over. If two states do not fit
  /// into memory, it only asks the storage actor to release its own and the indexer to give up its memory,
  /// and state_was_released() goes on. Calls reject() if the file cannot be finished or loaded, or the disk
  /// has no space for its values.
  void install(const raft::incoming_chunk& last);
  /// Sends the loaded state to the storage actor, whose answer leads to state_was_installed().
  void hand_to_storage(storage::snapshot_info file, storage::state_machine loaded);
  /// Discards the unfinished file and reports the chunk as failed, so that the leader restarts the transfer;
  /// a full disk is reported first. Stops the node instead if the error is `io_error`, `inaccessible` or
  /// `foreign`.
  void reject(const raft::incoming_chunk& chunk, const error& why);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  std::optional<storage::snapshot_sink> sink_; ///< the file that is being received
  snapshot_meta sink_meta_;
  std::optional<installation> installing_;
};

} // namespace troupe
