#pragma once

// A collection that names its `fields` has no index of the words in the others. A condition such as
// `-brand:acme` would then exclude nothing, so it is refused. `brand:acme` can only find too little, and is
// refused only if it can find nothing at all.

#include "command/collection_table.hpp"
#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Returns the refusal of a search or a change whose filter, or query in the query language, has that
/// problem. Only the collections count in which a visible value has the field.
std::optional<search_result> unsearched_field_in(std::span<const search_plan> plans);
/// Does the same for the exclusions of one of its plans.
std::optional<search_result> unsearched_exclusion_in(const search_plan& plan);
/// Does the same for the filter of a watch of these keys. Its values are yet to come, so the settings decide.
std::optional<query_problem> unsearched_field_in(const query_node& filter,
                                                 const collection_table& collections,
                                                 const key_ranges::range& keys);

} // namespace troupe::search
