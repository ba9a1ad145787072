#pragma once

// Disaster recovery: builds a new data folder, with which one node starts a new cluster, from the remaining
// folders of a cluster that has permanently lost its majority. docs/operate/recovery.md, "Lost quorum",
// describes the procedure, docs/internals/decisions/0010 the reasons.
//
// The remaining folders are only read, except for the file LOCK; they are locked meanwhile.

#include "base/entry.hpp"
#include "base/file.hpp"
#include "node/salvage.hpp"
#include "node/scratch_files.hpp"
#include "storage/state/state_machine.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace troupe {

/// Largest range of integers that clients with only floating-point numbers, such as JavaScript, represent
/// exactly. The Unix time in microseconds stays below it until the year 2255.
inline constexpr std::uint64_t exact_number_max = std::uint64_t{1} << 53;
/// A new cluster whose numbers are ahead of the clock skips at least this many, and less than twice as many.
inline constexpr std::uint64_t skipped_numbers_min = std::uint64_t{1} << 40;

/// The contents of one data folder.
struct surveyed_folder {
  std::string path;
  std::unique_ptr<scratch_files> files; ///< holds the lock
  std::shared_ptr<value_pool> spilled;  ///< as in open_data_options
  node_id node;
  storage_id storage;
  hard_state state;
  snapshot_meta snapshot;
  index_t first; ///< first index of the log
  index_t last;
  term_t last_term;
  index_t commit; ///< known to be committed
  /// The memberships in the log, newest last; the first is that of the snapshot or the oldest known. Older
  /// ones are kept because a newer one may not be committed.
  std::vector<membership> memberships;
  bool lost_log = false; ///< the log lost acknowledged entries: no node starts with it, but no other folder
                         ///< may have more
  bool is_quarantined = false; ///< Its data has differed from that of the majority.
  std::string notes;           ///< what a node would truncate or repair at its start; empty: the log is clean
  std::string missing;         ///< where the end of the log is damaged, and what it has lost; empty: nothing
  value_losses losses;
  /// These values of other folders may replace the lost ones with these numbers.
  std::multimap<std::uint64_t, blob> copies;

  const membership& members() const { return memberships.back(); }
};

/// Locks and reads one folder, with all its values on disk. errc::locked: a process is using it.
/// errc::corrupt: damaged between the snapshot and the newest segment of the log, so that no consistent state
/// is left. errc::foreign, errc::not_found: not the folder of a node that has been in a cluster.
result<surveyed_folder> survey(file_system& files, const std::string& folder,
                               std::shared_ptr<value_pool> spilled = {});

/// Which folder to recover from, and what is missing.
struct recovery_plan {
  std::size_t chosen =
      0; ///< index of the folder with the most complete log: highest last term, then last index (Raft §5.4.1)
  std::size_t voters = 0; ///< number of voters in the newest membership of that log
  std::size_t voters_found = 0;
  std::vector<node_id> lost;  ///< members whose folders were not given
  bool has_all_logs = false;  ///< The whole log of every voter was given.
  bool omits_entries = false; ///< A quarantined folder has a more complete log than the chosen one.

  bool has_majority() const { return voters_found > voters / 2; }
};

/// errc::invalid_argument, with an explanation, when the folders belong to different clusters, when two
/// belong to the same node, or when they are a majority: then nothing is lost, and the nodes should simply be
/// started. A backup starts no second cluster, so it may be made from a majority too.
result<recovery_plan> plan_recovery(const std::vector<surveyed_folder>& folders, bool for_backup = false);

struct recovery_order {
  std::string output; ///< path of the new folder: missing, empty, or left behind by an interrupted recovery
  cluster_id cluster; ///< random
  storage_id storage; ///< random
  std::string record; ///< beginning of the line in recoveries.log: time, version and user
  /// The Unix time in microseconds, at which the new cluster starts its revisions and log indexes. Clients
  /// keep those as entity tags, cursors and sessions. No cluster assigns a million in a second, so the time
  /// is above those of the old cluster, and of every earlier one that was made from the same data.
  std::uint64_t unix_us = 0;
  std::uint64_t above = 0; ///< The numbers also start above this one, in case a clock was wrong.
};

struct recovered_folder {
  index_t entry; ///< index of the snapshot that starts the new cluster; the log continues after it
  term_t term;
  revision_t revision; ///< the first readable revision
  std::uint64_t keys = 0;
};

/// Builds the new folder. It becomes a node's folder only when its node.id is written at the very end, so
/// after an error or a crash the same call may be repeated. errc::invalid_argument when `output` contains
/// anything else.
result<recovered_folder> rebuild(file_system& files, const std::vector<surveyed_folder>& folders,
                                 const recovery_plan& plan, const recovery_order& order);

/// Writes the state that rebuild() would give a new cluster as a backup, to the file order.output. It fails
/// with errc::invalid_argument if that exists.
result<recovered_folder> save_as_backup(file_system& files, const surveyed_folder& from,
                                        const recovery_order& order);

/// Reads the members of the cluster from a snapshot file. errc::corrupt, with the name of the file, when it
/// cannot be read.
result<membership> members_in(file_system& files, const std::string& snapshot);

/// Builds such a folder from one snapshot file, a backup, for the node `self`, whose storage id is
/// order.storage. errc::corrupt, with the name of the file, when it is damaged.
result<recovered_folder> restore(file_system& files, const std::string& snapshot, const member& self,
                                 const recovery_order& order, std::shared_ptr<value_pool> spilled = {});

/// Likewise from a state that `source` has held.
result<recovered_folder> restore(file_system& files, storage::state_machine& state, const std::string& source,
                                 const member& self, const recovery_order& order);

/// Reads recoveries.log of a data folder, oldest line first; empty when the folder was never recovered.
result<std::vector<std::string>> read_recoveries(file_system& files, const std::string& folder);

} // namespace troupe
