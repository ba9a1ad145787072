#include "net/http/reconnection.hpp"

#include "net/json/text.hpp"

namespace troupe::net {

namespace {

std::uint64_t retry_after_seconds(std::string_view headers) {
  constexpr std::string_view name = "Retry-After: ";
  const auto at = headers.find(name);
  if (at == std::string_view::npos) return 1;
  headers.remove_prefix(at + name.size());
  return parse_u64(headers.substr(0, headers.find('\r'))).value_or(1);
}

} // namespace

http_response reconnect_later(const http_response& refusal, std::uint64_t last_event_id) {
  std::string body;
  append_field(body, "retry: ", retry_after_seconds(refusal.headers) * 1'000);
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
