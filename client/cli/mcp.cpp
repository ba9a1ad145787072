// troupe mcp: relays the messages on standard input and output to POST /mcp.

#include "client/cli/http_port.hpp"
#include "client/cli/options.hpp"
#include "formats/json/json.hpp"
#include "formats/json/mcp_message.hpp"
#include "formats/json/parts.hpp"

#include <iostream>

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
  mcp_relay(const cli_options& o, const std::string& urls)
      : o_(o), urls_(split_at_commas(urls)), curl_(o.client) {}

  /// One line of JSON; empty: the message gets no answer.
  std::string answer_to(std::string_view line) {
    const auto message = net::read_mcp_message(line);
    if (!message) return message.error().detail;
    // The node keeps no state that a notification could change.
    if (message->id.empty()) return {};
    const auto got = post(*message, line);
    const bool is_json = got.code == CURLE_OK && net::check_json(got.body, SIZE_MAX);
    if (is_json && !net::json_member(got.body, "id").empty()) return net::compact_json(got.body);
    const auto status = "status " + std::to_string(curl_.info<long>(CURLINFO_RESPONSE_CODE));
    const auto why = mcp_url(got.code == CURLE_OK ? urls_.front() : urls_.back()) + ": " +
                     (got.code != CURLE_OK ? got.failure
                      : is_json            ? net::json_string_member(got.body, "detail").value_or(status)
                                           : status + ", and no answer of a node's HTTP port");
    report(o_, "mcp", why);
    return net::mcp_error_text(message->id, net::mcp_error::internal, why);
  }

private:
  net::curl_answer post(const net::mcp_message& message, std::string_view line) {
    net::curl_request sent{{},
                           {"Content-Type: application/json", "Accept: application/json, text/event-stream"},
                           line,
                           [] { return relayed_bytes_max; }};
    if (!o_.client.token.empty()) sent.headers.push_back("Authorization: Bearer " + o_.client.token);
    if (message.version) {
      sent.headers.push_back("MCP-Protocol-Version: " + net::to_mcp_header(*message.version));
      sent.headers.push_back("Mcp-Method: " + net::to_mcp_header(message.method));
      if (message.name) sent.headers.push_back("Mcp-Name: " + net::to_mcp_header(*message.name));
    }
    for (auto left = urls_.size();; --left) {
      sent.url = mcp_url(urls_.front());
      auto got = curl_.exchange(sent);
      if (got.code == CURLE_OK) return got;
      std::rotate(urls_.begin(), urls_.begin() + 1, urls_.end());
      // A write that was sent may have been applied.
      if (left == 1 || curl_.info<long>(CURLINFO_REQUEST_SIZE) > 0) return got;
    }
  }

  const cli_options& o_;
  std::vector<std::string> urls_; ///< one that fails moves to the end
  http_port_client curl_;
};

exit_code run_mcp(const cli_options& o, const std::string& urls) {
  mcp_relay relay{o, urls};
  for (std::string line; std::getline(std::cin, line);) {
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    if (const auto answer = relay.answer_to(line); !answer.empty())
      if (const auto shown = show(o, answer + '\n'); shown != exit_code::ok) return shown;
  }
  return exit_code::ok;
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
