#pragma once

// Opens the archive that settings or arguments name, with the files and the environment of this process.

#include "backup/replay.hpp"
#include "config/backup_settings.hpp"

namespace troupe::backup {

/// Reads the key and the credentials, but sends no request. `cancelled`: as in s3_options.
result<archive_access> open_target(const config::backup_target& where, std::function<bool()> cancelled = {});

/// What a target holds.
struct target_contents {
  std::vector<cluster_archive> clusters; ///< at least one
  /// Of revisions and log indexes in the whole target, which may hold clusters that were restored earlier.
  std::uint64_t highest_number = 0;
};

/// `cluster`: only the one whose id begins with this; empty: all. errc::not_found if there is none.
result<target_contents> read_target(const config::backup_target& where, const std::string& cluster);
/// As read_target(), and refuses a target that leaves a choice of clusters.
result<target_contents> read_one_cluster(const config::backup_target& where, const std::string& cluster);

} // namespace troupe::backup
