#pragma once

// One search in several engines, which have no key in common.

#include "search/engine/engine.hpp"

#include <optional>
#include <span>

namespace troupe::search {

/// One engine of a search, and what it is asked.
struct search_source {
  const engine* index = nullptr;
  search_request request;             ///< adapted to this engine
  std::optional<key_ranges> readable; ///< none if the caller may see all its keys
  /// Set if the engine has another model than the search: an empty index of the search's model, which stands
  /// in for the engine's own. Its values are then found only by words.
  std::shared_ptr<const vector_index> no_vectors = {};
};

/// Answers the request as engine::search() does, from all sources together. Each engine scores words by its
/// own statistics. If an engine refuses the request, that is the answer. Modifies the requests of
/// the sources. Precondition: there is at least one source.
search_result merged_search(const search_request& request, std::span<search_source> sources,
                            workspace& space);

/// Returns a function that tells whether any of these engines knows the word that begins at a given byte
/// offset of the query, so that the others do not correct it as a typo. The function asks the engines when it
/// is first called. The arguments must outlive it.
known_elsewhere known_in(std::span<const search_source> sources, workspace& space);

} // namespace troupe::search
