#pragma once

// A facet as text, as in `created:by=month:stats=cents`, and as a JSON object with members of those names.

#include "command/facets.hpp"
#include "formats/json/json.hpp"

#include <string_view>

namespace troupe::net {

/// Reads FIELD or FIELD:LIMIT, followed by any options. A colon belongs to the name or value before it,
/// unless a number or the name of an option and `=` follow it.
result<facet_request> read_facet(std::string_view text);
/// Reads such texts with commas between them. A comma within a list in brackets separates none.
result<std::vector<facet_request>> read_facets(std::string_view text);
/// Reads a string with such a text, or an object.
result<facet_request> read_facet(json_node& node, const std::string& where);

} // namespace troupe::net
