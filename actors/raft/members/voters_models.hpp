#pragma once

// Compares the embedding models that the voters' configurations name. One node with a mistake in its
// configuration must not cost the cluster its vectors (docs/guides/semantic-search.md, "Switching to another
// model"). All functions need a cluster that has formed.

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Returns the models of this node's configuration, as they are at the level in force.
std::vector<embedding_model> own_models(const raft_context& ctx);

/// Returns the aliases of those of them that some voter is not known to name too.
std::vector<std::string> disputed_aliases(const raft_context& ctx);

/// For a leader: returns a healthy voter that names more of the models in force than this node does, and so
/// can embed what it cannot. Empty if there is none.
node_id voter_with_models_in_force(const raft_context& ctx);

/// For the status: says which voters name another model than one in force. Empty if none does.
std::string describe_other_models(const raft_context& ctx);

} // namespace troupe
