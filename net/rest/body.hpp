#pragma once

// Bodies of requests. For the .cpp files of net/rest only.

#include "formats/json/members.hpp"
#include "net/rest/routes.hpp"

namespace troupe::net::api {

/// 400, 411 and 415 for routes that need a body.
parsed<void> check_body_headers(const http_request& request);
/// For routes that accept no body.
parsed<void> check_no_body(const http_request& request);

/// Checks the headers and the parameters of a request with a JSON body, and parses the body.
parsed<json_node> read_body(route_request& request, std::initializer_list<std::string_view> parameters);

/// A node id in the member `name` of a body, in the form that a cluster file allows. `field` is null when the
/// member is missing.
parsed<node_id> id_in_body(const json_node* field, std::string_view name);

} // namespace troupe::net::api
