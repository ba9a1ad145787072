#pragma once

#include "command/request.hpp"
#include "net/http/message.hpp"

namespace troupe::net::api {

/// Returns the response, a problem document, for a request that the node has refused. The kind of the refusal
/// decides the status.
http_response render_refusal(const refusal& why);

} // namespace troupe::net::api
