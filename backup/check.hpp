#pragma once

// Proves that an archive can be restored: reads every object, replays every log, and compares the result
// with each later full backup.

#include "backup/replay.hpp"

namespace troupe::backup {

struct checked_archive {
  /// The last state that was reached; none if no full backup can be read.
  std::optional<restored_moment> newest;
  std::vector<std::string> problems;
};

/// Precondition: span::is_cut.
std::string describe_cut(const span& one);

/// Needs the memory of one state. An error means that the target has failed or that the key opens no full
/// backup, not that the archive is damaged.
result<checked_archive> check_archive(const cluster_archive& archive);
/// If retention has removed objects meanwhile, it lists the archive again and starts over.
result<checked_archive> check_live_archive(cluster_archive& archive);

} // namespace troupe::backup
