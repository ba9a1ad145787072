#pragma once

// What a new cluster has to do before its nodes serve clients: raise its feature level, and create the first
// administrator if the node was given a token for one.

#include "actors/raft/raft_context.hpp"

#include <optional>
#include <string>

namespace troupe {

/// Counters and TTLs work from this feature level on. A node does not wait for later levels, or an upgrade
/// would take all nodes out of service at once.
inline constexpr feature_level ready_level = levels::expiry;

/// Whether it takes an operator to reach this level: the level is held, or a member runs an older version.
bool level_is_kept_below(const raft_context& ctx, feature_level level);
/// One sentence. Precondition: access control is off.
std::string why_no_administrator(const raft_context& ctx);

/// Refuses readiness probes until the level has risen, and all clients while the first administrator is
/// awaited.
std::optional<refusal> refuse_until_ready(const raft_context& ctx, const request& r);

} // namespace troupe
