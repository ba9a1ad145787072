#pragma once

// `near` and `box` of a search. Errors are errc::invalid_argument, and name the parameter.

#include "command/search.hpp"
#include "formats/json/json.hpp"

namespace troupe::net {

/// From the members of a body, which are objects or have the text of the parameters. Null: not given.
result<void> read_places(json_node* near, json_node* box, search_request& into);
result<void> read_places(std::optional<std::string_view> near, std::optional<std::string_view> box,
                         search_request& into);

} // namespace troupe::net
