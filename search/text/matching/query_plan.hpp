#pragma once

// Turns the tree of a query into the tree of cursors that finds its matches.

#include "search/text/index_view.hpp"
#include "search/text/matching/match_cursor.hpp"

namespace troupe::search {

/// Matches of phrases, prefixes and fuzzy words that one query may list, at eight bytes each. Further ones
/// are kept as a bitmap: they are found but do not add to the score.
inline constexpr std::size_t listed_max = 16 * 1024 * 1024;

/// Cursors for query, filter and `within` together, over the documents of the view. They refer to the view
/// and its index, which must not change while they are used. Without `needs_scores`, their scores
/// mean nothing, and the words of a phrase or in a field are read only where other conditions leave few
/// documents.
cursor_ptr plan(const index_view& view, const bm25& rank, const text_request& ask, bool needs_scores = true);

} // namespace troupe::search
