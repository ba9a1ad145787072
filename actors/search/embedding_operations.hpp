#pragma once

// Turns the results of a model into operations that store embeddings.

#include "actors/messages/embedder_messages.hpp"
#include "command/transaction.hpp"

#include <map>
#include <string>

namespace troupe {

/// Returns the operation that stores the result of an attempt. `mod_revision` is that of the embedded value,
/// or 0 for the value that the same transaction puts. `model` is the id from storage::embedded_by().
/// Precondition: the result is not `unavailable`.
put_embedding_operation embedding_of(std::string key, revision_t mod_revision, model_id model,
                                     const embedding_attempt& a);

/// The results for the values of some puts, by the address of each put within its transaction.
using put_attempts = std::map<const put_operation*, embedding_attempt>;

/// Adds to each branch, nested ones included, a stored embedding for each key that it puts, for its last put
/// only, which is the value that stays. Puts that `made` lacks get none. Nor do keys for which the client
/// then stores an embedding itself, or whose value a later operation computes. All come at the end of a
/// branch, so that the results of the client's operations keep their places. The puts may move, so `made` is
/// of no use afterwards. `model` is as in embedding_of().
void add_embeddings(transaction& t, const put_attempts& made, model_id model);

} // namespace troupe
