#pragma once

// JSON bodies of requests. For the .cpp files of net/api only.

#include "net/api/common.hpp"
#include "net/json/members.hpp"

namespace troupe::net::api {

/// Checks the headers and the parameters of a request with a JSON body, and parses the body.
parsed<json_node> read_body(route_request& request, std::initializer_list<std::string_view> parameters);

/// A node id in the member `name` of a body, in the form that a cluster file allows. `field` is null when the
/// member is missing.
parsed<node_id> id_in_body(const json_node* field, std::string_view name);

} // namespace troupe::net::api
