#pragma once

// What the models of collections and of this node's configuration mean for a write, before it is proposed.

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Returns a refusal if a write has vectors that must fit their model (write_request::checks) and do not. If
/// the caller may not make that write at all, the refusal says only that. Returns nothing for any other
/// request. It judges by the collections that this node has applied, which may not be the newest.
/// Precondition: the command of a write with `checks` is a valid transaction.
std::optional<refusal> unfit_vectors(const raft_context& ctx, const request& r);

/// Returns a refusal for a change of a collection whose omitted prefix would move the collection away from
/// keys whose text it keeps from an index or a model. It does not matter whether such keys exist, since a
/// program may write one at any time. Returns nothing for any other request, and for a caller who may not
/// change collections: that is denied when the entry is applied, and must not learn the prefix.
std::optional<refusal> exposes_keys(const raft_context& ctx, const request& r);

/// Returns the encoded command with the alias of a model replaced by that model from this node's
/// configuration, because applying never reads the configuration. An unknown alias stays, and an empty model
/// is removed below levels::collection_models. Any command but a change of a collection is returned as it is.
blob with_model(const raft_context& ctx, const blob& command);

} // namespace troupe
