#pragma once

// Opens a data folder and recovers the state in which the actors start: identity, key space and log. Runs
// before any actor exists.

#include "actors/cluster/folder_record.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "base/file.hpp"
#include "command/replicas.hpp"
#include "raft/recovered.hpp"
#include "storage/folder/data_folder.hpp"
#include "storage/folder/node_id_file.hpp"
#include "storage/log/wal.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "storage/state/state_machine.hpp"
#include "values/salvaged_values.hpp"
#include "values/value_cache.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace troupe {

struct open_data_options {
  std::string folder;
  node_id self;
  storage_id fresh_storage; ///< random; used when the folder is new, or that of a removed read replica
  std::uint64_t segment_bytes = 64u << 20;
  std::size_t tail_bytes = 64u << 20;
  std::uint64_t reserve_bytes = 0; ///< disk space that the log reserves (storage/log/wal.hpp)
  feature_level known_level = feature_level_newest; ///< a folder used at a higher level is refused
  /// Also open a folder that lost the end of its log, because no other node may have more. A damaged end is
  /// cut off, so this is only for a copy of the files.
  bool also_lost_log = false;
  std::shared_ptr<value_pool> spilled = {}; ///< with also_lost_log: for the values of a complete snapshot
  std::optional<value_cache_options> values_on_disk = {};
  std::function<decltype(open_rocksdb)> open_store = open_rocksdb;
  std::uint64_t memory_bytes = UINT64_MAX; ///< for values that come back from the disk
};

struct opened_data {
  storage::data_folder folder;
  storage::node_identity identity;
  folder_record record;
  std::unique_ptr<storage::wal> log;
  std::shared_ptr<storage::state_machine> state;
  std::optional<storage::snapshot_info> newest_snapshot;
  std::optional<raft::recovered> recovered; ///< none: the log has not begun
  term_t last_term;
  std::string notes;                   ///< what recovery truncated or repaired, for the node's log; empty:
                                       ///< nothing
  std::vector<std::string> recoveries; ///< audit lines of `troupe recover` or `troupe restore`; empty: the
                                       ///< folder was not rebuilt
  std::string missing = {};            ///< with also_lost_log: where the log is damaged and what it has lost
  std::string covered_damage = {};     ///< This is recovered_log::covered_damage.
  replica_state replica = replica_state::agrees; ///< by the last comparison
  std::shared_ptr<value_cache> values = {};      ///< null: all are in memory
  std::shared_ptr<salvaged_values> salvaged =
      {}; ///< With also_lost_log, it has the values of a sparse snapshot.
};

/// Name of the marker file in a folder that `troupe recover` has not finished (node/recover.hpp).
inline constexpr std::string_view recovery_unfinished = "recovery.unfinished";

/// The reason why a node cannot start, and its exit code.
struct cannot_start {
  exit_code code;
  std::string why;
};

std::variant<opened_data, cannot_start> open_data(file_system& files, const open_data_options& options);

} // namespace troupe
