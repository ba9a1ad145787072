#pragma once

#include "command/request.hpp"
#include "net/http/message.hpp"

namespace troupe::net::api {

/// The problem document for a request that the node has refused.
http_response render_refusal(const refusal& why);

} // namespace troupe::net::api
