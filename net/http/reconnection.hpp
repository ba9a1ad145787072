#pragma once

// A client of server-sent events (EventSource) connects again after a stream has ended, but gives up for good
// on any status other than 200 (HTML standard, section 9.2.3). So a refusal that will pass is sent to it as a
// stream that ends at once.

#include "net/http/message.hpp"

#include <cstdint>

namespace troupe::net {

/// Returns whether the status is 503 or 504, after which the same request may succeed later.
inline bool is_temporary_refusal(const http_response& response) {
  return response.status == 503 || response.status == 504;
}

/// Returns a 200 response with a stream that has no events and closes the connection. It tells the client to
/// connect again after the refusal's Retry-After, at least one second, and has the problem document as a
/// comment. It repeats `last_event_id`, which the client would otherwise forget. Precondition: the body of
/// `refusal` is one line with its line feed.
http_response reconnect_later(const http_response& refusal, std::uint64_t last_event_id);

} // namespace troupe::net
