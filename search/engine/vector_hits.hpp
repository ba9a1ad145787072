#pragma once

// The hits by meaning of one engine. All of them are readable and pass the filter.

#include "search/engine/search_plan.hpp"

#include <cmath>

namespace troupe::search {

/// search_request::relevant goes by the similarities of so many values.
inline constexpr std::size_t relevant_depth = 1'000;

inline bool has_floor(const search_request& request) {
  return request.min_similarity || request.auto_similarity;
}
/// Whether values that are far in meaning are left out by the range of the similarities.
inline bool wants_relevant(const search_request& request) {
  return (request.relevant || request.relevant_after_filter || !request.sort.empty()) && !has_floor(request);
}

struct nearest_values {
  doc_set candidates;             ///< all that have a vector
  std::vector<vector_hit> hits;   ///< the nearest of them, best first, also if they are below the floor
  double ceiling = 0;             ///< the other candidates are no more similar
  double floor = -HUGE_VAL;       ///< the least similarity that makes a hit
  std::optional<doc_set> similar; ///< the candidates that reach a floor
  bool is_cut = false;            ///< `similar` may lack some

  /// What totals and facets count.
  const doc_set& counted() const { return similar ? *similar : candidates; }
};

/// The documents that may be found, but for the filter; null: all.
const doc_set* allowed_documents(const search_plan& p);
/// So many hits by meaning make it unlikely that many others have to be compared for the best `depth`.
std::size_t walk_depth(const search_plan& p, std::size_t depth);

// The errors of these are those of vector_index::search.
result<std::vector<vector_hit>> nearest_among(const search_plan& p, std::size_t depth, const doc_set* among,
                                              bool estimates = false);
/// The values whose similarities decide what is relevant. They need not pass the filter.
result<std::vector<vector_hit>> relevant_range(const search_plan& p);
/// With a floor the number of hits is not `depth`, because what is counted must not depend on the page.
/// Only without one does `estimates` apply.
result<nearest_values> find_nearest(const search_plan& p, std::size_t depth, bool estimates);

} // namespace troupe::search
