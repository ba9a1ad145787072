#include "net/http/problem.hpp"

namespace troupe::net {

http_response problem(const problem_kind& kind, std::string_view detail, std::string headers,
                      const json_members& members) {
  auto body = json_object([&](json_writer& out) {
    out.add("type", "urn:troupe:problem:" + std::string{kind.slug}).add("title", kind.title);
    out.add("status", kind.status).add("detail", detail);
    if (members) members(out);
  });
  body += '\n';
  return {kind.status, "application/problem+json", std::move(headers), std::move(body)};
}

http_response unavailable(const problem_kind& kind, std::string_view detail, std::uint32_t retry_after_ms) {
  auto response = problem(kind, detail);
  response.retry_after_s = retry_after_ms == 0 ? 1 : (retry_after_ms - 1) / 1000 + 1;
  return response;
}

} // namespace troupe::net
