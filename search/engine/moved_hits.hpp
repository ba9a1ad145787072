#pragma once

// A page beyond a snapshot is found among the current values. A match that a write has moved across the end
// of the page before would come twice or never, so the search then refuses to go on. It takes two steps. The
// search for the page lists the matches that were written meanwhile. If there are any, it runs once more with
// their versions from the history, and tells whether one of them was on the other side.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Returns search_result::rewritten. That is empty if values cannot change the order, as in that of the keys.
std::vector<key_value> rewritten_matches(std::span<const search_plan> plans);

/// Returns the answer to a search that has page_start::versions: without hits, or the refusal cursor_gone.
/// The versions of a key must follow each other, and one without a revision stands for any that follows the
/// position. It also refuses a page if new matches have kept the search from ending. Otherwise it returns
/// nothing. Precondition: the plans have their planned_order::after.
std::optional<search_result> check_moves(std::span<const search_plan> plans);

} // namespace troupe::search
