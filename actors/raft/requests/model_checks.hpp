#pragma once

// What the models of collections and of this node's configuration mean for a write, before it is proposed.

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// By the collections that this node has applied, which may not be the newest.
std::optional<refusal> unfit_vectors(const raft_context& ctx, const request& r);

/// Refuses a change whose omitted prefix would move a collection away from the keys that it protects. It does
/// not matter whether such keys exist, since a program may write one at any time.
std::optional<refusal> exposes_keys(const raft_context& ctx, const request& r);

/// A change of a collection gets the model that it names, because applying never reads the configuration.
blob with_model(const raft_context& ctx, const blob& command);

} // namespace troupe
