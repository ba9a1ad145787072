#pragma once

// The hits by meaning of one engine. All of them are readable and pass the filter.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

inline bool has_floor(const search_request& request) {
  return request.min_similarity || request.auto_similarity;
}
/// Whether values that are far in meaning are left out by the range of the similarities.
inline bool wants_relevant(const search_request& request) {
  return (request.relevant || !request.sort.empty()) && !has_floor(request);
}

/// The nearest documents that are similar enough, best first. Errors as vector_index::search.
result<hit_list> vector_hits(const search_plan& p, std::size_t depth);
/// The documents that totals and facets count as found by meaning. `candidates` include all vector_hits().
doc_set found_by_meaning(const search_plan& p, const hit_list& candidates);

} // namespace troupe::search
