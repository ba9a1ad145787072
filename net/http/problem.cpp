#include "net/http/problem.hpp"

#include "net/json/text.hpp"

namespace troupe::net {

http_response problem(const problem_kind& kind, std::string_view detail, std::string headers,
                      std::string_view members) {
  std::string body = "{\"type\":\"urn:troupe:problem:";
  body += kind.slug;
  body += "\",\"title\":";
  append_json_string(body, kind.title);
  body += ",\"status\":";
  append_number(body, std::uint64_t{kind.status});
  body += ",\"detail\":";
  append_json_text(body, detail);
  body += members;
  body += "}\n";
  return {kind.status, "application/problem+json", std::move(headers), std::move(body)};
}

http_response unavailable(const problem_kind& kind, std::string_view detail, std::uint32_t retry_after_ms) {
  auto response = problem(kind, detail);
  response.retry_after_s = retry_after_ms == 0 ? 1 : (retry_after_ms - 1) / 1000 + 1;
  return response;
}

} // namespace troupe::net
