#pragma once

#include "net/rest/routes.hpp"

namespace troupe::net {

/// Returns the response to a request for which find_route() has found no route: 405 with an Allow header if
/// the path has other methods, otherwise 404. `segments` is the decoded path. The response names the route
/// that a user of a similar system has probably meant; without such a guess, a 404 lists similar routes.
http_response no_route(const route_match& match, std::span<const std::string> segments);

} // namespace troupe::net
