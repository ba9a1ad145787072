#pragma once

// Finds the values of one engine whose vectors are nearest to the query vector.

#include "search/engine/search_plan.hpp"

#include <cmath>

namespace troupe::search {

/// For search_request::relevant, a hit must be at least halfway in similarity between the last and the first
/// of this many nearest values.
inline constexpr std::size_t relevant_depth = 1'000;

/// Returns whether the request asks for a minimum similarity (a "floor"), explicit or automatic,
/// and that decides about hits.
inline bool has_floor(const search_plan& p) {
  return (p.request.min_similarity || p.request.auto_similarity) && !p.query.needs_words;
}
/// Returns whether the floor is derived from the range of the similarities; see relevant_depth. Without one,
/// every value with a vector would be sorted or counted. has_floor() overrides it.
inline bool wants_relevant(const search_plan& p) {
  const auto& request = p.request;
  const bool is_default = !request.sort.empty() || !request.facets.empty() || request.limit == 0;
  return (request.relevant.value_or(is_default) || request.relevant_after_filter) && !has_floor(p) &&
         !p.query.needs_words;
}

struct nearest_values {
  doc_set candidates;             ///< the documents that pass the filter and have a vector
  std::vector<vector_hit> hits;   ///< the nearest of them, best first, also if they are below the floor
  double ceiling = 0;             ///< the least similarity found; the others are taken not to exceed it
  double floor = -HUGE_VAL;       ///< the least similarity that makes a hit
  std::optional<doc_set> similar; ///< the candidates that reach the floor; none without a floor
  bool is_cut = false;            ///< `similar` may be incomplete, because counting was cut short

  /// Returns the documents that totals and facets count.
  const doc_set& counted() const { return similar ? *similar : candidates; }
};

/// Returns the documents that permissions, prefix and search_request::keys allow, regardless of the filter.
/// Returns null if all are allowed.
const doc_set* allowed_documents(const search_plan& p);
/// Returns how many nearest values to fetch from the graph when the best `depth` fused hits are wanted. That
/// many make it unlikely that a lot of others have to be compared with the query.
std::size_t walk_depth(const search_plan& p, std::size_t depth);

// The functions below fail as vector_index::search() does.
/// Returns the `depth` values that are nearest to the query, best first, without the key of `like`. It
/// applies neither filter nor permissions: the caller does that with `among`, where null allows all. For a
/// caller who may not read all keys the search is exact, because what a graph search misses depends on all
/// vectors. `estimates` allows approximate scores; see search_effort.
result<std::vector<vector_hit>> nearest_among(const search_plan& p, std::size_t depth, const doc_set* among,
                                              bool estimates = false);
/// Returns the relevant_depth nearest of allowed_documents(), whose similarities decide what is relevant.
/// They need not pass the filter, except with search_request::relevant_after_filter.
result<std::vector<vector_hit>> relevant_range(const search_plan& p);
/// Finds the `depth` nearest readable values that pass the filter, and with a floor also the set of those
/// that reach it. With a floor, given or derived, it ignores `depth` and `estimates`, because what is counted
/// must not depend on the page. A floor by wants_relevant() leaves as `hits` only those of relevant_range()
/// that pass the filter, which may be none although there are candidates.
result<nearest_values> find_nearest(const search_plan& p, std::size_t depth, bool estimates);

} // namespace troupe::search
