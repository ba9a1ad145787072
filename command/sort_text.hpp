#pragma once

// The order of a search as people write it.

#include "command/search.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// Sets the order from keys with commas between them: "price:desc,name". Also reads "price DESC", "-price"
/// and names in quotation marks. Returns what is wrong with the text, to follow "sort "; empty: nothing.
std::string read_sort(std::string_view text, search_request& into);

/// `sort` and `then_by` as one list; empty: by score.
std::vector<sort_key> sort_keys_of(const search_request& request);

} // namespace troupe
