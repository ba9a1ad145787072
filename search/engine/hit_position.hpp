#pragma once

// The place of a hit in the order of its search, from which any node can find the next page.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Makes the plans of one search agree on their order: a field is sorted by number if all its strings in
/// their views are numerals. In a paged search that is_resumable(), they also get the same sort keys, and the
/// position of search_request::after, whose first page has decided about the numerals. Returns a refusal if
/// that position is of another order, as after a change of a collection's tie-break, or of another reading of
/// the typed words. Otherwise it returns what check_moves() does.
std::optional<search_result> prepare_pages(const search_request& request, std::span<search_plan> plans);

/// Returns search_hit::position. Precondition: planned_order::mark is set.
std::string position_of(const ranked_hit& hit);

} // namespace troupe::search
