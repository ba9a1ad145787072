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

/// Returns whether it takes an operator to reach this feature level: the level is held, or this node or
/// another member runs a version that lacks it. A member that is not connected counts as such a one once the
/// cluster has left feature_level_first. Precondition: the cluster has formed, and is below that level.
bool level_is_kept_below(const raft_context& ctx, feature_level level);
/// Returns one sentence, for a refusal or the log, that says what the first administrator waits for.
/// Precondition: access control is off.
std::string why_no_administrator(const raft_context& ctx);

/// Returns a refusal if the request comes too early, and otherwise nothing. While the first administrator is
/// awaited, it refuses clients, readiness probes, and the read of one user with which a login begins; other
/// requests of members on the peer port pass. Below ready_level it refuses readiness probes, unless a leader
/// is known and it takes an operator to reach that level.
std::optional<refusal> refuse_until_ready(const raft_context& ctx, const request& r);

} // namespace troupe
