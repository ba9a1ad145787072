#pragma once

// The status of the cluster as this node sees it.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/requests/search_services.hpp"
#include "actors/raft/resources/disk_space.hpp"
#include "actors/raft/resources/disk_stall.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"

namespace troupe {

cluster_status make_status(const raft_context& ctx, const disk_space& disk, const disk_stall& stall,
                           const snapshot_schedule& snapshots, const search_services& search);

/// What this node tells its peers, from its own status.
node_report make_node_report(const raft_context& ctx, const disk_stall& stall, const cluster_status& status);

} // namespace troupe
