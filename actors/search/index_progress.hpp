#pragma once

#include "command/search.hpp"
#include "storage/state/change.hpp"

namespace troupe {

/// The log index and revisions that a node's index has reached, for all keys or for some.
struct index_progress {
  bool ready = false; ///< false: the index is still being built, and no search is answered
  index_t applied;
  revision_t indexed;
  revision_t vectors;
  storage::vector_revisions by_model = {};
  revision_t other_vectors = {}; ///< of the models that `by_model` lacks

  /// Only the models of the searched keys count, so that one model's outage holds up no other.
  revision_t vectors_for(const search_request& request, const collection_table& collections,
                         const key_ranges& readable) const;
};

} // namespace troupe
