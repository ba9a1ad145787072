#pragma once

// The snippets of a hit: the places of the query's words, and the passage that was found by meaning.

#include "search/engine/search_context.hpp"

namespace troupe::search {

/// Returns the snippets of a document. It marks `words`, unless that is null, in the searched fields.
/// `nearest` names the passage that is most similar to the query, and is none if the value was not compared
/// by meaning. That passage comes first, unless the marked words already show why the value was found.
///
/// `bytes_left` is how much text the answer may still scan for words. The call reduces it, and marks no words
/// if it is 0.
std::vector<search_snippet> highlights_of(const search_context& c, const document& d, const query_node* words,
                                          std::optional<vector_hit> nearest, std::size_t& bytes_left);

} // namespace troupe::search
