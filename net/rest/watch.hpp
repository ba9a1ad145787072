#pragma once

#include "net/http/message.hpp"

#include <cstdint>
#include <optional>

namespace troupe::net {

/// The Last-Event-ID, if this is an EventSource that connects to a stream of GET /v1/watch again.
std::optional<std::uint64_t> resumed_watch(const http_request& request);

} // namespace troupe::net
