#pragma once

// The three stages of a search. Each returns a value, and changes nothing but the workspace. Their values
// refer to each other, so a plan must stay in its place once it is ranked.

#include "search/engine/fusion.hpp"

namespace troupe::search {

/// A value, or the bad_search() that answers the request.
template <class T>
using or_refusal = boost::system::result<T, search_result>;

/// Parses the request and evaluates its filter. Finds every fault but those of the query vector's numbers.
or_refusal<search_plan> prepare(search_context context);
/// Finds, scores, orders and counts the hits of one engine. Reads no stored value.
or_refusal<ranked_result> rank(const search_plan& p, const meaning_scale& scale);
/// Builds the answer from the hits after `offset`, which may come from any of these plans.
search_result present(std::span<const search_plan> plans, ranked_result ranked, std::size_t offset);

} // namespace troupe::search
