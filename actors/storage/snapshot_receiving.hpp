#pragma once

// Stores the leader's snapshot, loads it, and hands its state to `storage`.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_receiving {
public:
  snapshot_receiving(snapshotter_context& ctx, kept_snapshots& kept) : ctx_(ctx), kept_(kept) {}

  /// Precondition: no snapshot is being installed. The consensus core sends no chunk meanwhile.
  void store(const raft::incoming_chunk& chunk);

  // The answers of `storage`.
  void state_was_released();
  void state_was_installed(const storage_facts& facts);

private:
  struct installation {
    storage::snapshot_info file;
    /// `storage` swaps this with its own state, which is then freed here, since that can take seconds.
    std::shared_ptr<storage::state_machine> state;
    std::int64_t leader_time_ms = 0;
  };

  void install(const raft::incoming_chunk& last);
  void hand_to_storage(storage::snapshot_info file, storage::state_machine loaded);
  void reject(const raft::incoming_chunk& chunk, const error& why);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  std::optional<storage::snapshot_sink> sink_;
  snapshot_meta sink_meta_;
  std::optional<installation> installing_;
};

} // namespace troupe
