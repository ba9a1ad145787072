#pragma once

#include "net/rest/routes.hpp"

namespace troupe::net::api {

/// The call that proposes a transaction or another command. Checks its bounds, adds the stamp of the header
/// Idempotency-Key, encodes the command, and reads the parameter `embed`: whether the node embeds the new
/// values before it proposes.
parsed<http_call> write_call(route_request& request, decltype(command::body)&& what,
                             answer_renderer&& renderer);

/// Reads all of the body. Precondition: the request has an Idempotency-Key.
parsed<idempotency_stamp> idempotency_stamp_of(const http_request& request, const http_target& target);

} // namespace troupe::net::api
