#pragma once

// The actor that writes, sends and receives snapshot files, and writes the values on disk. Spawned detached:
// it blocks in reads, writes and syncs.

#include "actors/messages/snapshotter_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/node_memory.hpp"
#include "actors/storage/backup_files.hpp"
#include "base/file.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "storage/snapshots/snapshot_verifier.hpp"

#include <caf/all.hpp>

#include <map>
#include <optional>
#include <string>

namespace troupe {

struct snapshotter_state {
  static inline const char* name = "snapshotter";

  /// The snapshot being written. Its chunks are requested one at a time, and other messages are handled in
  /// between.
  struct writing {
    std::uint64_t read_view = 0;
    std::optional<storage::snapshot_writer> writer;
    snapshot_trigger asked;
  };

  file_system* files = nullptr;
  std::string folder;
  storage_actor storage;
  supervisor_actor supervisor;
  std::shared_ptr<node_memory> memory;
  caf::strong_actor_ptr raft; ///< receives the reports

  std::optional<writing> current;
  std::optional<storage::snapshot_info> newest;
  /// The newest snapshot from when it is found damaged until it is replaced; `newest` is empty meanwhile.
  std::optional<storage::snapshot_info> damaged;
  /// `newest`, while it is being verified in the background.
  std::optional<storage::snapshot_verifier> verified;
  /// Open files that are being sent, by snapshot index; at most storage::snapshots_kept.
  std::map<index_t, storage::snapshot_source> sources;
  unsigned checks_since_piece = 0; ///< verify_snapshot_part since a source was read
  backup_files backups;
  std::optional<storage::snapshot_sink> sink;
  snapshot_meta sink_meta;
};
using snapshotter_pointer = snapshotter_actor::stateful_pointer<snapshotter_state>;

snapshotter_actor::behavior_type snapshotter_behavior(snapshotter_pointer self, file_system* files,
                                                      std::string folder,
                                                      std::optional<storage::snapshot_info> newest,
                                                      storage_actor storage, supervisor_actor supervisor,
                                                      std::shared_ptr<node_memory> memory);

} // namespace troupe
