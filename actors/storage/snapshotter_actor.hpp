#pragma once

// The actor that writes, sends, receives and verifies snapshot files, and looks after the values on disk.
// Each of these jobs is a class. Spawned detached: it blocks in reads, writes and syncs.

#include "actors/messages/snapshotter_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/node_memory.hpp"
#include "base/file.hpp"
#include "storage/snapshots/snapshot_file.hpp"

#include <caf/all.hpp>

#include <optional>
#include <string>

namespace troupe {

class snapshotter_parts;

struct snapshotter_state {
  static inline const char* name = "snapshotter";
  std::shared_ptr<snapshotter_parts> parts;
};
using snapshotter_pointer = snapshotter_actor::stateful_pointer<snapshotter_state>;

snapshotter_actor::behavior_type snapshotter_behavior(snapshotter_pointer self, file_system* files,
                                                      std::string folder,
                                                      std::optional<storage::snapshot_info> newest,
                                                      storage_actor storage, supervisor_actor supervisor,
                                                      std::shared_ptr<node_memory> memory);

} // namespace troupe
