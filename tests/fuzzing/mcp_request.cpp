// Requests to /mcp: the Mcp- headers, a zero byte and the body. What a tool asks goes through the routes, and
// is answered as by an empty node.

#include "formats/json/json.hpp"
#include "net/mcp/exchange.hpp"
#include "net/rest/api.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

namespace troupe::fuzzing {

namespace mcp_request_target {
namespace {

net::answer_body empty_answer(const net::http_call& call) {
  if (std::holds_alternative<search_request>(call.body)) return search_result{};
  if (std::holds_alternative<read_request>(call.body)) return query_result{};
  if (std::holds_alternative<collections_request>(call.body)) return collection_listing{};
  if (std::holds_alternative<access_request>(call.body)) return access_listing{};
  require(std::holds_alternative<write_request>(call.body), "a tool asks nothing else");
  return command_result{};
}

void run(std::string_view input) {
  static const net::http_api api{{}};
  const auto split = input.find('\0');
  net::http_request request;
  request.method = net::http_method::post;
  if (split != std::string_view::npos) request.mcp_headers = input.substr(0, split);
  request.body = input.substr(split + 1);
  const bool writes = input.size() % 4 != 0;
  const memory_bound bound{input.size()};
  net::mcp_exchange exchange{{true, writes, "0"}};
  auto next = exchange.begin(request);
  for (int asked = 1; next; ++asked) {
    require(asked <= 4, "an empty node is asked at most once for each stage of a search");
    auto call = api.translate(*std::move(next)).call;
    require(!call || writes || !std::holds_alternative<write_request>(call->body), "writes need the setting");
    next = exchange.resume(call ? call->renderer.render(empty_answer(*call)) : std::move(call).response());
  }
  const auto& response = next.response();
  require(response.status < 500, "no request is the node's fault");
  if (response.status != 202)
    require_success(net::check_json(response.body.view(), net::json_depth_any), "the response is JSON");
}

} // namespace
} // namespace mcp_request_target

constinit const target mcp_request{"mcp_request", mcp_request_target::run};

} // namespace troupe::fuzzing
