#pragma once

// The size of a number decides the unit of a Unix time. Where the numbers of a field make that doubtful
// (time_units), a search or a change refuses to take them for times. A token or a watch judges one value at a
// time, so it cannot notice.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Returns a refusal for this part of a request if the tree compares such a field with a time.
std::optional<search_result> doubtful_unit_in(const char* part, const query_node& tree,
                                              const field_values& values);
/// Does the same for the filter, the query and the buckets of a search.
std::optional<search_result> doubtful_unit_in(std::span<const search_plan> plans);

} // namespace troupe::search
