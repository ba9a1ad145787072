#pragma once

// Completes a client's command with what only the asked node knows, before it is proposed.

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Returns the command of a write as the cluster can apply it.
///
/// In a change of a collection, the alias of a model is replaced by that model from this node's
/// configuration, because applying never reads the configuration. An unknown alias stays. While the feature
/// level cannot keep a metric, the one that this node knows is filled in.
blob fitted_command(const raft_context& ctx, const blob& command);

} // namespace troupe
