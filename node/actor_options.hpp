#pragma once

// The options of the cluster's actors, from the settings.

#include "node/actor_specs.hpp"

namespace troupe {

raft_options options_of_raft(node_parts& p);
peer_identity_options options_of_peer_identity(node_parts& p);
peer_link_options options_of_link(const node_parts& p, const config::address& peer, std::uint64_t seed);

} // namespace troupe
