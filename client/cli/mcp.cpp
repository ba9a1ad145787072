// troupe mcp: relays the messages on standard input and output to POST /mcp.

#include "client/cli/http_port.hpp"
#include "client/cli/mcp_input.hpp"
#include "client/cli/options.hpp"
#include "formats/json/json.hpp"
#include "formats/json/mcp_message.hpp"
#include "formats/json/parts.hpp"

#include <system_error>

namespace troupe::client {

namespace {

constexpr std::size_t relayed_bytes_max = std::size_t{16} << 20;

/// Takes "host:8000" too, as the client libraries do.
std::string mcp_url(std::string url) {
  if (url.find("://") == std::string::npos) url.insert(0, "http://");
  if (url.ends_with('/')) url.pop_back();
  return url.find('/', url.find("://") + 3) == std::string::npos ? url + "/mcp" : url;
}

class mcp_relay {
public:
  mcp_relay(const cli_options& o, const std::string& urls, mcp_input& input)
      : o_(o), urls_(split_at_commas(urls)), input_(input), curl_(o.client) {}

  /// One line of JSON; empty: the message gets no answer.
  std::string answer_to(std::string_view line) {
    if (line.size() > mcp_input::bytes_max)
      return net::mcp_error_text({}, net::mcp_error::invalid_request,
                                 "a message has at most " + std::to_string(mcp_input::bytes_max) + " bytes");
    const auto message = net::read_mcp_message(line);
    if (!message) return message.error().detail;
    // The node keeps no state that a notification could change.
    if (message->id.empty()) return {};
    const bool is_call = message->method == "tools/call";
    if (is_call && urls_.size() > 1) prefer_ready_node();
    const auto got = post(*message, line);
    if (input_.is_cancelled()) return {};
    const bool is_json = got.code == CURLE_OK && net::check_json(got.body, SIZE_MAX);
    if (is_json && !net::json_member(got.body, "id").empty()) return net::compact_json(got.body);
    const auto code = curl_.info<long>(CURLINFO_RESPONSE_CODE);
    const auto status = "status " + std::to_string(code);
    auto why = mcp_url(urls_.front()) + ": " +
               (got.code != CURLE_OK ? got.failure
                : is_json            ? net::json_string_member(got.body, "detail").value_or(status)
                                     : status + ", and no answer of a node's HTTP port");
    // A proxy answers with a 502 or 504 of its own where its connection to the node has failed.
    if (is_call && (got.code != CURLE_OK ? got.was_sent : !is_json && (code < 300 || code >= 500)))
      why += "; a write may or may not have been applied";
    if (!is_json || code >= 500) move_on();
    report(o_, "mcp", why);
    return net::mcp_error_text(message->id, net::mcp_error::internal, why);
  }

private:
  void move_on() { std::rotate(urls_.begin(), urls_.begin() + 1, urls_.end()); }

  net::curl_request request_of(std::vector<std::string> headers, std::string_view body) {
    net::curl_request out{{}, std::move(headers), body, [] { return relayed_bytes_max; }};
    out.why_cancelled = [this] { return input_.is_cancelled() ? "cancelled" : ""; };
    return out;
  }

  /// A node without a quorum answers a call with an error for the model, and a call is never repeated. So it
  /// is asked beforehand. If no node is ready, the order stays as it is.
  void prefer_ready_node() {
    auto probe = request_of({}, {});
    probe.method = "GET";
    for (auto left = urls_.size(); left > 0; --left, move_on()) {
      const auto url = mcp_url(urls_.front());
      probe.url = url.substr(0, url.rfind('/')) + "/readyz";
      const bool has_answered = curl_.exchange(probe).code == CURLE_OK;
      if (input_.is_cancelled() || (has_answered && curl_.info<long>(CURLINFO_RESPONSE_CODE) < 500)) return;
    }
  }

  /// The first URL is then that of the last attempt.
  net::curl_answer post(const net::mcp_message& message, std::string_view line) {
    auto sent =
        request_of({"Content-Type: application/json", "Accept: application/json, text/event-stream"}, line);
    sent.may_repeat = false;
    if (!o_.client.token.empty()) sent.headers.push_back("Authorization: Bearer " + o_.client.token);
    if (message.version) {
      sent.headers.push_back("MCP-Protocol-Version: " + net::to_mcp_header(*message.version));
      sent.headers.push_back("Mcp-Method: " + net::to_mcp_header(message.method));
      if (message.name) sent.headers.push_back("Mcp-Name: " + net::to_mcp_header(*message.name));
    }
    for (auto left = urls_.size();; --left, move_on()) {
      sent.url = mcp_url(urls_.front());
      auto got = curl_.exchange(sent);
      if (got.code == CURLE_OK || got.was_sent || left == 1 || input_.is_cancelled()) return got;
    }
  }

  const cli_options& o_;
  std::vector<std::string> urls_; ///< one that fails moves to the end
  mcp_input& input_;
  http_port_client curl_;
};

exit_code run_mcp(const cli_options& o, const std::string& urls) {
  mcp_input input;
  mcp_relay relay{o, urls, input};
  while (const auto line = input.next())
    if (const auto answer = relay.answer_to(*line); !answer.empty())
      if (const auto shown = show(o, answer + '\n'); shown != exit_code::ok) return shown;
  if (input.failure() == 0) return exit_code::ok;
  return say(o, {failure_kind::invalid,
                 "cannot read standard input: " + std::generic_category().message(input.failure())});
}

} // namespace

void add_mcp_command(CLI::App& app, raw_options& raw, cli_actions& actions) {
  const auto urls = std::make_shared<std::string>("http://127.0.0.1:8000/mcp");
  auto* mcp = add_command(app, "mcp", "serve an MCP client on standard input and output");
  const auto* given = mcp->add_option("URL", *urls, "HTTP ports of nodes, with commas between them")
                          ->check(not_empty)
                          ->capture_default_str();
  actions[mcp] = [&app, &raw, urls, given](const cli_options& o) {
    // The variable may be meant for other commands, but then the default is hardly that cluster.
    const char* variable = std::getenv("TROUPE_ENDPOINTS");
    if (app.count("--endpoints") > 0 && (given->count() == 0 || !variable || raw.endpoints != variable))
      return say(o, {failure_kind::invalid, "mcp does not use --endpoints or TROUPE_ENDPOINTS; give the URL "
                                            "of a node's HTTP port: troupe mcp http://HOST:8000/mcp"});
    return run_mcp(o, *urls);
  };
}

} // namespace troupe::client
