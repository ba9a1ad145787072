#pragma once

// The file `diverged` of a data directory says that a comparison found this node's state to differ. It
// outlasts a restart, because the difference may be in the snapshots.

#include "base/file.hpp"
#include "command/replicas.hpp"

namespace troupe::storage {

/// replica_state::agrees without the file, and replica_state::quarantined if its content is unknown.
result<replica_state> read_divergence(file_system& files, const std::string& directory);
/// Durable on success. replica_state::agrees removes the file.
result<void> write_divergence(file_system& files, const std::string& directory, replica_state state);

} // namespace troupe::storage
