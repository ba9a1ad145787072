#include "client/cli/password_login.hpp"

#include "client/cli/http_port.hpp"
#include "command/access_advice.hpp"
#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"
#include "formats/json/writer.hpp"

namespace troupe::client {

namespace {

failure needs_url(failure_kind kind, const std::string& why) {
  return {kind, why + "; give the URL of a node's HTTP port with --url"};
}

/// Returns the JSON of a node's answer, which is a token or a problem.
result<std::string> post_login(http_port_client& http, const std::string& url, std::string_view body) {
  const auto got = http.exchange(
      {url + "/v1/login", {"Content-Type: application/json"}, body, [] { return std::size_t{64} << 10; }});
  if (got.code != CURLE_OK) return needs_url(failure_kind::unavailable, url + ": " + got.failure);
  if (net::check_json(got.body, net::json_depth_any) &&
      (net::json_string_member(got.body, "token") ||
       net::json_string_member(got.body, "type").value_or("").starts_with("urn:troupe:")))
    return got.body;
  return needs_url(failure_kind::unavailable, url + " does not answer as a node does");
}

} // namespace

result<std::string> http_url_of(const cli_options& o, const std::string& endpoint, const failure& refusal) {
  const auto port = login_port_in(refusal.detail);
  if (!port) return needs_url(failure_kind::invalid, endpoint + " does not say where it takes passwords");
  auto url = (port->https ? "https://" : "http://") + endpoint.substr(0, endpoint.rfind(':') + 1) +
             std::to_string(port->number);
  if (o.client.tls && !port->https)
    return failure{failure_kind::invalid,
                   "the password would travel without TLS; give the node [http.tls], or, if it has "
                   "allow_plaintext_credentials, add --url " +
                       url};
  // Where ports are forwarded, another program may have this one, and it must not get the password.
  http_port_client http{o.client};
  if (const auto answered = post_login(http, url, "{}"); !answered) return answered.error();
  return url;
}

result<std::string> token_for_password(const cli_options& o, std::string url, const std::string& user,
                                       const std::string& password) {
  for (const std::string_view end : {"/", "/v1/login"})
    if (url.ends_with(end)) url.resize(url.size() - end.size());
  if (url.find("://") == std::string::npos) url.insert(0, o.client.tls ? "https://" : "http://");
  http_port_client http{o.client};
  const auto answer = post_login(
      http, url, net::json_object([&](auto& out) { out.add("user", user).add("password", password); }));
  if (!answer) return answer.error();
  if (auto token = net::json_string_member(*answer, "token")) return *std::move(token);
  const auto status = http.info<long>(CURLINFO_RESPONSE_CODE);
  const auto kind = status == 401                    ? failure_kind::unauthenticated
                    : status == 429 || status >= 500 ? failure_kind::unavailable
                                                     : failure_kind::invalid;
  return failure{kind, net::json_string_member(*answer, "detail").value_or(*answer)};
}

} // namespace troupe::client
