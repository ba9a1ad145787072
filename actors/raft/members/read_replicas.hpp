#pragma once

// The leader adds, moves and removes read replicas without a request (decision 36).

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Proposes at most one change of the membership, if this node leads and the feature level has read replicas.
/// It removes a replica that has been silent for more than read_replica_absence_ms, or whose place a node
/// with a new data directory takes, and records a replica's new addresses. Otherwise it adds a waiting
/// replica, if the configuration allows replicas and the membership has room for it beside the nodes that
/// wait for `troupe member add`. Call it about once a second.
void maintain_read_replicas(raft_context& ctx);

} // namespace troupe
