#pragma once

// Which requests this node refuses at once, and which commands a leader has no space for.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/resources/disk_stall.hpp"

#include <optional>

namespace troupe {

/// The refusal if this node cannot serve the request now: it is not in a cluster yet, is not ready
/// (readiness.hpp), its disk is full and it has fallen behind, or memory is short and the write could grow
/// the state. Every node knows the memory alarm from the log, so such a write is refused without asking the
/// leader.
std::optional<refusal> refuse_at_once(const raft_context& ctx, const disk_stall& stall, const request& r);

/// Why this node cannot learn of new writes, so that its watchers would hear nothing.
std::optional<refusal> refuse_watches(const raft_context& ctx, const disk_stall& stall);

/// Which limit keeps this node, as the leader, from appending the command. Decodes the command only while a
/// limit is reached.
resource_limit limit_for(const raft_context& ctx, const blob& command);

} // namespace troupe
