#pragma once

#include "net/rest/routes.hpp"

namespace troupe::net {

/// Answers a request that find_route() has no route for, with 404 or 405. The answer names the route that a
/// user of a similar system has probably meant, or else lists the routes nearby.
http_response no_route(const route_match& match, std::span<const std::string> segments);

} // namespace troupe::net
