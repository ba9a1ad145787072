#pragma once

// What the models of collections and of this node's configuration mean for a write, before it is proposed.

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Returns a refusal if a write has vectors that must fit their model (write_request::checks) and do not. If
/// the caller may not make that write at all, the refusal says only that. Returns nothing for any other
/// request. It judges by the collections that this node has applied, which may not be the newest.
/// Precondition: the command of a write with `checks` is a valid transaction.
std::optional<refusal> unfit_vectors(const raft_context& ctx, const request& r);

} // namespace troupe
