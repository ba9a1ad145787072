#include "net/http/reconnection.hpp"

#include "formats/json/text.hpp"

#include <algorithm>

namespace troupe::net {

http_response reconnect_later(const http_response& refusal, std::uint64_t last_event_id) {
  std::string body;
  append_field(body, "retry: ", std::max<std::uint64_t>(refusal.retry_after_s, 1) * 1'000);
  // By the standard, an empty line without an id before it makes the client forget its last one.
  append_field(body, "\nid: ", last_event_id);
  body += "\n: ";
  body += refusal.body.view(); // one line, with its end
  body += '\n';
  http_response response{200, "text/event-stream", {}, std::move(body)};
  response.close = true;
  return response;
}

} // namespace troupe::net
