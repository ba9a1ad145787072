#pragma once

// The filter that finds the documents that a facet has counted.

#include "command/search.hpp"

#include <string>
#include <string_view>

namespace troupe {

/// The value as a filter compares with it, such as blue, "light blue", 12345, "12345" (a string) and true.
std::string operand_text(const facet_value& v);

/// The filter for this value of a field: `"in stock"=true`, or `10<=price<20` for a bucket. A search with
/// this filter beside its own finds as many documents as the facet has counted.
std::string filter_text(std::string_view field, const facet_value& v, std::string_view sign = "=");

} // namespace troupe
