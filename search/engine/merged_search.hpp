#pragma once

// One search in several engines, which have no key in common.

#include "search/engine/engine.hpp"

#include <optional>
#include <span>

namespace troupe::search {

struct search_source {
  const engine* index = nullptr;
  search_request request;             ///< as this engine is asked
  std::optional<key_ranges> readable; ///< none: all its keys
  /// An empty index of the search's model, if the engine has another one. Its values are then found by words.
  std::shared_ptr<const vector_index> no_vectors = {};
};

/// As engine::search. Each engine scores words by its own statistics. Changes the requests of the sources.
search_result merged_search(const search_request& request, std::span<search_source> sources,
                            workspace& space);

/// Asks the engines when it is first called. Refers to its arguments.
known_elsewhere known_in(std::span<const search_source> sources, workspace& space);

} // namespace troupe::search
