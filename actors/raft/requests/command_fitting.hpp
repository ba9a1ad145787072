#pragma once

// Completes a client's command with what only the asked node knows, before it is proposed.

#include "actors/raft/raft_context.hpp"

#include <variant>

namespace troupe {

/// Returns the command of a write as the cluster can apply it, or a refusal.
///
/// In a change of a collection, the alias of a model is replaced by that model from this node's
/// configuration, because applying never reads the configuration. An unknown alias stays.
///
/// Below levels::lossless_writes, requests that need that level keep working. The node itself fills in the
/// settings that a collection keeps; access_gate has waited for the newest ones. A put drops a vector as it
/// did before, and a numeric compare compares bytes.
std::variant<blob, refusal> fitted_command(const raft_context& ctx, const write_request& write,
                                           caller_id caller);

} // namespace troupe
