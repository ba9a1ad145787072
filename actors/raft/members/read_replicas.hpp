#pragma once

// The leader adds, moves and removes read replicas without a request (decision 36).

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Makes at most one change, if this node leads. Call about once a second.
void maintain_read_replicas(raft_context& ctx);

} // namespace troupe
