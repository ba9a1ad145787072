#pragma once

#include "command/search.hpp"
#include "storage/state/change.hpp"

namespace troupe {

/// The log index and revisions that a node's index has reached, for all keys or for some.
struct index_progress {
  bool ready = false; ///< false: the index is still being built, and no search is answered
  index_t applied;    ///< all changes up to this log index are indexed
  revision_t indexed; ///< the revision of the key space at that log index
  revision_t vectors; ///< the vector revision, over all models
  /// The vector revision of each model, by alias. The cluster's model has the empty alias.
  storage::vector_revisions by_model = {};
  revision_t other_vectors = {}; ///< the vector revision of the models that `by_model` lacks

  /// Returns the vector revision for the keys that a request searches, which is at least `vectors`. Only the
  /// models of those keys count, so that one model's outage holds up no other. Collections that the caller
  /// cannot read (`readable`) or that embed nothing, and collections' models whose vectors come from clients,
  /// are left out. Unlike search::model_for(), it counts collections without indexed values too, because the
  /// search is still waiting for the index.
  revision_t vectors_for(const search_request& request, const collection_table& collections,
                         const key_ranges& readable) const;
};

} // namespace troupe
