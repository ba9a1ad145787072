// Bytes of a client, in pieces as the network delivers them: refused with a 4xx, or a command that every node
// can decode. First byte: the size of the pieces; second: the options of the node.

#include "command/check_search.hpp"
#include "command/codec.hpp"
#include "formats/json/json.hpp"
#include "net/http/parser.hpp"
#include "net/rest/api.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

#include <boost/asio/buffer.hpp>

namespace troupe::fuzzing {

namespace http_request_target {
namespace {

namespace http = boost::beast::http;

constexpr std::uint32_t header_bytes_max = 16 * 1024;

void check_response(const net::http_response& response) {
  require(response.status >= 200 && (response.status < 500 || response.status == 501),
          "an invalid request is the client's error");
  if (response.content_type == "application/problem+json")
    require_success(net::check_json(response.body.view(), 8), "a problem document is JSON");
}

void check_call(const net::http_call& call) {
  if (auto* write = std::get_if<write_request>(&call.body)) {
    auto decoded = decode_command(write->command.view());
    require_success(decoded, "a proposed command can be decoded");
    require_success(validate(*decoded, net::api_options{}.bounds), "a proposed command is within the limits");
  } else if (auto* search = std::get_if<search_request>(&call.body)) {
    require(!check_search(*search), "a search is within the limits");
  }
  request sent{1, call.timeout_ms, call.body};
  if (auto* write = std::get_if<write_request>(&sent.body)) write->checks = {}; // never encoded
  auto back = decode_requests(encode_requests({sent}));
  require(back && back->size() == 1 && back->front() == sent,
          "encoding and decoding leave a request unchanged");
}

void handle(const net::http_api& api, net::http_request&& request) {
  const bool foreign = request.sender != net::http_sender::own;
  const auto call = api.translate(std::move(request), cluster_id{1, 2}).call;
  if (!call) return check_response(call.response());
  if (!call->password) check_call(*call);
  if (foreign)
    require(!std::holds_alternative<write_request>(call->body), "a page of another site cannot write");
}

const net::http_hosts& hosts() {
  static const net::http_hosts known = [] {
    net::http_hosts listed;
    listed.add("db.example.com");
    return listed;
  }();
  return known;
}

const net::http_api& api_of(std::uint8_t which) {
  static const std::vector<net::http_api> nodes = [] {
    std::vector<net::http_api> made;
    for (auto syntax : {search_syntax::plain, search_syntax::query}) {
      net::api_options options;
      options.default_syntax = syntax;
      options.search_on = true;
      made.emplace_back(options);
    }
    return made;
  }();
  return nodes[which % nodes.size()];
}

void run(std::string_view input) {
  pieces in{input};
  std::size_t step = 1 + in.byte() % 64;
  auto& api = api_of(in.byte());
  auto bytes = in.rest();
  net::memory_budget budget{0, 1u << 20};
  net::requested_host host{hosts()};
  for (int requests = 0; requests < 16 && !bytes.empty(); ++requests) {
    net::request_parser parser{budget, host};
    parser.header_limit(header_bytes_max);
    parser.body_limit(1u << 20);
    std::size_t available = std::min(step, bytes.size());
    boost::beast::error_code failed;
    while (!parser.is_done()) {
      failed = {};
      bytes.remove_prefix(parser.put(boost::asio::buffer(bytes.data(), available), failed));
      available = std::min(available, bytes.size());
      if (failed && failed != http::error::need_more) return;
      if (parser.is_done()) break;
      if (available == bytes.size()) return; // an incomplete request gets no response
      available = std::min(available + step, bytes.size());
    }
    require(budget.used <= bytes.size() + input.size(), "the budget counts the bytes of the body");
    handle(api, std::move(parser.request()));
  }
}

} // namespace
} // namespace http_request_target

constinit const target http_request{"http_request", http_request_target::run};

} // namespace troupe::fuzzing
