#pragma once

// The refusals that several parts of the Raft actor answer with.

#include "actors/raft/raft_context.hpp"
#include "messages/peer_protocol.hpp"

#include <string>

namespace troupe {

/// The write may or may not be applied, now or later.
refusal outcome_unknown();
/// The request certainly had no effect. This holds for all refusals below, too.
refusal no_leader_known(const raft_context& ctx);
/// A linearizable read got no read index until its deadline.
refusal read_not_confirmed(const raft_context& ctx);
/// The state of the cluster does not allow it.
refusal not_possible(std::string why);
/// Returns a refusal if the cluster's feature level is too low for this encoded command. The level of this
/// node's version does not count, because every member applies the entry.
std::optional<refusal> refusal_by_level(const raft_context& ctx, const blob& command);
/// Says what a cluster below the floor waits for. It is of the kind not_possible if the level is held.
refusal floor_not_reached(const raft_context& ctx);
/// `resource_limit::none`: overloaded().
refusal refused_for(const raft_context& ctx, resource_limit reached);

} // namespace troupe
