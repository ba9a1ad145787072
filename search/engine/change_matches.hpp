#pragma once

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Lists the first values of a range that pass the filter of a change, in the order of their keys. The page
/// ends at the limit of the request, or when 512 KiB of keys and values have been checked. The cursor is the
/// key at which the list goes on, or empty at the end of the range. The result has no total and no scores.
/// The plan comes from plan_change().
search_result page_of_matches(const search_plan& plan, const key_ranges::range& keys);

} // namespace troupe::search
