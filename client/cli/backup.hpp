#pragma once

// Copies a snapshot file from a node, for `troupe backup` and for imports from another cluster.

#include "client/cli/commands.hpp"
#include "storage/snapshots/snapshot_file.hpp"

#include <string>

namespace troupe::client {

/// A file that is removed when this object is destroyed, or when a signal ends the process. One at a time.
class temporary_file {
public:
  explicit temporary_file(std::string path);
  ~temporary_file();
  temporary_file(const temporary_file&) = delete;
  temporary_file& operator=(const temporary_file&) = delete;

private:
  std::string path_;
};

/// Copies a snapshot that contains every write that was acknowledged before the call. The file gets its name
/// when it is complete, verified and synced, and replaces one of this name; on every other way out, signals
/// included, nothing is left. `from`: the cluster, which any of its nodes may answer for.
result<storage::snapshot_info> copy_snapshot(const cli_options& o, client& from, const std::string& path);

/// What is wrong with a file, as a failure that changed nothing.
failure file_failure(const error& e);

} // namespace troupe::client
