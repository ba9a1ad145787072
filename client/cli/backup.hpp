#pragma once

// Copies a snapshot file from a node, for `troupe backup` and for imports from another cluster.

#include "client/cli/loader.hpp"
#include "storage/snapshots/snapshot_file.hpp"

#include <string>

namespace troupe::client {

struct backup_arguments : cli_options {
  std::string file = {}; ///< empty for an import
  bool force = false;
  bool stale = false;
  std::uint64_t wait_ms = 0; ///< until the node has written its snapshot
};

/// Copies a snapshot from the cluster at `o.endpoints`, and tries the next of them if a node fails. It
/// contains every write that was acknowledged before the call; with `o.stale`, what its node has applied,
/// and a warning says how old that may be. The file gets its name when it is complete, verified and synced,
/// and replaces one of this name; on every other way out, signals included, nothing is left.
result<storage::snapshot_info> copy_snapshot(const backup_arguments& o, const std::string& path);

/// As copy_snapshot(), into a file in TMPDIR that has no name and that only this user can read.
struct unnamed_snapshot {
  storage::snapshot_info info; ///< its path is that of the descriptor
  int descriptor = -1;         ///< the caller owns it
};
result<unnamed_snapshot> copy_snapshot_unnamed(const backup_arguments& o);

exit_code run_import_cluster(const load_arguments& o, const backup_arguments& from);

/// What is wrong with a file, as a failure that changed nothing.
failure file_failure(const error& e);
/// Likewise for the target of a continuous backup, which may also be unreachable.
failure archive_failure(const error& e);

} // namespace troupe::client
