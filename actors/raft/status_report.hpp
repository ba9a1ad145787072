#pragma once

// The status of the cluster as this node sees it.

#include "actors/raft/disk_space.hpp"
#include "actors/raft/disk_stall.hpp"
#include "actors/raft/memory_space.hpp"
#include "actors/raft/raft_context.hpp"
#include "actors/raft/search_services.hpp"
#include "actors/raft/snapshot_schedule.hpp"

namespace troupe {

cluster_status make_status(const raft_context& ctx, const memory_space& memory, const disk_space& disk,
                           const disk_stall& stall, const snapshot_schedule& snapshots,
                           const search_services& search);

/// What this node tells its peers, from its own status.
node_report make_node_report(const raft_context& ctx, const disk_stall& stall, const cluster_status& status);

} // namespace troupe
