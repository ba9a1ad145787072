#pragma once

// A collection that names its `fields` has no index of the words in the others. A condition such as
// `-brand:acme` would then exclude nothing, so it is refused. Only the settings decide, and no values.

#include "command/collection_table.hpp"
#include "command/search.hpp"
#include "search/words/query_tree.hpp"

#include <optional>

namespace troupe::search {

/// Returns a problem if the filter looks for words in a field that a collection with some of these keys does
/// not search. Returns nothing for a malformed filter, which the parser refuses.
std::optional<query_problem> unsearched_field_in_filter(std::string_view filter,
                                                        const collection_table& collections,
                                                        const key_ranges& keys);
/// Returns the refusal of a search or a change whose filter, or query in the query language, has that
/// problem.
std::optional<search_result> unsearched_field_in(const search_request& request,
                                                 const collection_table& collections, const key_ranges& keys);

} // namespace troupe::search
