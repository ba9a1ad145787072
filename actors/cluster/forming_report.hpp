#pragma once

// What a node says about a cluster that has not formed yet: which nodes it has met, and for which it waits.

#include "actors/cluster/peer_identity_actor.hpp"
#include "actors/messages/raft_messages.hpp"
#include "raft/bootstrap.hpp"

namespace troupe {

/// A missing node is named as the operator has named it: by its id and peer address, or by its HTTP address.
cluster_forming forming_report(const raft::bootstrap& bootstrap, const peer_identity_options& options);

} // namespace troupe
