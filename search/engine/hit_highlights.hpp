#pragma once

// The snippets of a hit: the places of the query's words, and the passage that was found by meaning.

#include "search/engine/search_context.hpp"

namespace troupe::search {

/// Marks `words`, unless it is null, in the fields that the request names. `nearest`: none if the value was
/// not compared by meaning. Reduces `bytes_left`.
std::vector<search_snippet> highlights_of(const search_context& c, const document& d, const query_node* words,
                                          std::optional<vector_hit> nearest, std::size_t& bytes_left);

} // namespace troupe::search
