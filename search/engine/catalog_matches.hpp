#pragma once

// Lists the values that a change by filter concerns. It refuses wherever the index or the filter is in doubt.

#include "search/engine/catalog.hpp"

namespace troupe::search {

/// Whether the engines of these keys are those of the table.
bool is_settled_for(const catalog& from, const key_ranges& keys);
/// Answers a search with search_request::matches_from.
search_result list_matches(const catalog& from, const search_request& request, const key_ranges* readable,
                           workspace& space);

} // namespace troupe::search
