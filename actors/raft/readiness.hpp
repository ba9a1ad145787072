#pragma once

// What a new cluster has to do before its nodes serve clients: raise its feature level, and create the first
// administrator if the node was given a token for one.

#include "actors/raft/raft_context.hpp"

#include <optional>
#include <string>

namespace troupe {

/// Returns one sentence, for a refusal or the log, that says what the first administrator waits for.
/// Precondition: access control is off.
std::string why_no_administrator(const raft_context& ctx);

/// Returns a refusal if the request comes too early, and otherwise nothing. While the first administrator is
/// awaited, it refuses clients, readiness probes, and the read of one user with which a login begins; other
/// requests of members on the peer port pass. Below the floor it refuses readiness probes. It does not wait
/// for later levels, or an upgrade would take all nodes out of service at once.
std::optional<refusal> refuse_until_ready(const raft_context& ctx, const request& r);

} // namespace troupe
