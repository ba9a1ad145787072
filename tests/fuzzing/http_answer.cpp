// Answers of a node, rendered as responses. First byte: the request that they answer.

#include "command/codec.hpp"
#include "formats/json/json.hpp"
#include "net/frontend/lost_answer.hpp"
#include "net/rest/api.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

namespace troupe::fuzzing {

namespace http_answer_target {
namespace {

net::http_request request_of(std::uint8_t which) {
  using enum net::http_method;
  const bool flag = (which & 16) != 0;
  const bool other_flag = (which & 32) != 0;
  const auto make = [](net::http_method method, std::string target, std::string body = {}) {
    net::http_request request;
    request.method = method;
    request.target = std::move(target);
    request.body = std::move(body);
    request.length_known = true;
    if (!request.body.empty()) request.content_type = "application/json";
    return request;
  };
  const auto word = [](bool value) { return std::string(value ? "true" : "false"); };
  switch (which % 12) {
  case 0:
  case 1: {
    auto request = make(which % 12 == 0 ? put : del, "/v1/kv/k%FF");
    if (flag) request.if_match = "*";
    return request;
  }
  case 2: {
    auto request = make(get, "/v1/kv/k");
    request.if_none_match = flag ? "*" : "\"7\"";
    if (flag) request.accept = "application/json";
    return request;
  }
  case 3: return make(get, "/v1/kv?start=a&keys_only=" + word(other_flag) + "&reverse=" + word(flag));
  case 4:
    return flag ? make(post, "/v1/touch", R"({"key":"k"})")
                : make(post, "/v1/bulk", R"({"delete":["a","b","c"]})");
  case 5:
    if (other_flag) return make(del, "/v1/kv?prefix=k");
    return flag ? make(post, "/v1/incr", R"({"key":"k"})") : make(post, "/v1/txn", "{}");
  case 6:
    return make(get, "/v1/search?q=a&paged=true&values=" + word(flag) + "&highlights=" + word(!flag) +
                         (other_flag ? "&cursor=c&vector_format=base64" : ""));
  case 7: return make(get, flag ? "/v1/leases" : "/v1/cluster");
  case 8: return flag ? make(post, "/v1/leases", R"({"ttl":"10s"})") : make(post, "/v1/snapshot");
  case 9:
    return flag ? make(post, "/v1/leases/renew", R"({"leases":[7,8]})") : make(post, "/v1/cluster/transfer");
  case 10:
    if (other_flag) return make(get, "/v1/leases/7");
    return make(del, flag ? "/v1/leases/7" : "/v1/cluster/members/n4");
  default:
    if (flag) return make(get, "/v1/watch?prefix=&wait=1s&previous=" + word(other_flag));
    return make(get, "/readyz");
  }
}

bool is_json(std::string_view content_type) {
  return content_type == "application/json" || content_type == "application/problem+json";
}

void run(std::string_view input) {
  static const net::http_api api{net::api_options{}};
  pieces in{input};
  const auto request = request_of(in.byte());
  // A value is returned as it was put, whatever its media type says.
  const bool is_value = request.target == "/v1/kv/k" && !request.accept;
  const auto call = api.translate(net::http_request{request}).call;
  require(bool(call), "the request is valid");
  const auto answers = decode_answers(in.rest());
  if (!answers) return;
  for (auto& one : *answers) {
    const auto response = call->renderer.render(one.body);
    require(response.status >= 200 && response.status < 600, "a response has a status");
    require(response.headers.empty() || response.headers.ends_with("\r\n"), "header lines are ended");
    if (is_json(response.content_type) && !(is_value && response.status == 200))
      require_success(net::check_json(response.body.view(), net::json_depth_any + 16),
                      "a JSON answer is JSON");
  }
  const auto lost = net::lost_answer(net::may_take_effect(call->body), false);
  require(call->renderer.render(lost).status >= 500, "a lost answer is not the client's fault");
}

} // namespace
} // namespace http_answer_target

constinit const target http_answer{"http_answer", http_answer_target::run};

} // namespace troupe::fuzzing
