#pragma once

// Several searches that are answered at one revision. They travel as the first of them, which holds the
// others in `further` and says how fresh the index has to be for all. So do their results.

#include "command/search.hpp"

#include <vector>

namespace troupe {

/// One request that is as fresh as the most demanding of these. Precondition: there is at least one.
search_request join_searches(std::vector<search_request> searches);
/// The results to such a request, in the order of the searches.
std::vector<search_result> split_results(search_result joined);

inline std::size_t search_count(const search_request& joined) {
  return joined.further.size() + 1;
}
/// Of a joined request or result, counted from 0.
template <class Joined>
Joined& search_at(Joined& joined, std::size_t number) {
  return number == 0 ? joined : joined.further[number - 1];
}

/// The memory of their filters, vectors and keys, which can be long.
std::size_t list_bytes(const search_request& r);
/// Whether one of them has text_fallback.
bool may_fall_back(const search_request& r);

/// The answer to all searches when this one has failed: the `part` of a bad request becomes
/// "searches[2].filter".
search_result failure_of_search(std::size_t number, search_result failed);

} // namespace troupe
