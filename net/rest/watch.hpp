#pragma once

#include "net/http/message.hpp"

#include <cstdint>
#include <optional>

namespace troupe::net {

/// Returns the Last-Event-ID if the request is that of an EventSource which reconnects to a stream: GET
/// /v1/watch without `wait`, accepting text/event-stream. Returns nothing for other requests, or if the id is
/// no number.
std::optional<std::uint64_t> resumed_watch(const http_request& request);

} // namespace troupe::net
