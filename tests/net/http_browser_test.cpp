// Requests that a browser sends for a page: those of the node's own page work, those of other sites neither
// read nor write.

#include "tests/net/http_gateway_fixture.hpp"

namespace troupe::net::http_browser_tests {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using namespace test;

constexpr std::string_view json = "Content-Type: application/json\r\n";
constexpr std::string_view bulk = R"({"items":[{"key":"k","value":"x"}],"delete":["victim"]})";

class http_browser_test : public http_gateway_test {
protected:
  /// Sends a request; `line` has its method and target.
  client_response ask(std::string_view line, std::string_view headers, std::string_view body = {}) {
    http_client client{gateway->port()};
    client.send(std::string{line} + " HTTP/1.1\r\n" + std::string{headers} +
                "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + std::string{body});
    auto answer = client.receive(line.starts_with("HEAD"));
    EXPECT_TRUE(answer) << line;
    return answer.value_or(client_response{});
  }
  std::string own_host() { return "localhost:" + std::to_string(gateway->port()); }
  bool node_was_asked() {
    std::lock_guard lock{log->mutex};
    return !log->batches.empty();
  }
};

struct write {
  std::string_view line;
  std::string_view body;
};
constexpr write writes[]{
    {"PUT /v1/kv/a", "x"},
    {"DELETE /v1/kv/a", ""},
    {"POST /v1/bulk", bulk},
    {"POST /v1/txn", R"({"success":[{"delete":{"key":"victim"}}]})"},
    {"POST /v1/search", R"({"q":"x"})"},
    {"POST /v1/searches", R"({"searches":[{"q":"x"}]})"},
    {"POST /v1/snapshot", ""},
    {"POST /v1/cluster/transfer", ""},
    {"POST /v1/cluster/transfer", R"({"to":"n2"})"},
    {"POST /v1/cluster/members", R"({"id":"n4"})"},
    {"POST /v1/cluster/members/n4/promote", ""},
    {"POST /v1/cluster/members/n4/replace", ""},
    {"POST /v1/cluster/members/n4/replace", R"({"peer":"127.0.0.1:7009"})"},
    {"DELETE /v1/cluster/members/n4", ""},
};

TEST_F(http_browser_test, pages_of_other_sites_cannot_write) {
  start();
  const std::string host = "Host: " + own_host() + "\r\n";
  for (auto& [line, body] : writes)
    for (std::string_view page :
         {"Origin: http://evil.example\r\n", "Origin: null\r\n", "Origin: \r\n",
          "Sec-Fetch-Site: cross-site\r\n", "Sec-Fetch-Site: same-site\r\n",
          "Origin: http://localhost:1\r\nSec-Fetch-Site: same-site\r\n", "Origin: http://127.0.0.9\r\n"}) {
      const auto answer = ask(line, host + std::string{json} + std::string{page}, body);
      EXPECT_EQ(answer.status, 403u) << line << " " << page;
      EXPECT_THAT(answer.head, HasSubstr("Content-Type: application/problem+json\r\n"));
      EXPECT_THAT(answer.body, HasSubstr("urn:troupe:problem:foreign-page"));
    }
  EXPECT_FALSE(node_was_asked());
}

TEST_F(http_browser_test, refuses_a_second_origin) {
  start();
  const auto own = "Host: " + own_host() + "\r\nOrigin: http://" + own_host() + "\r\n";
  EXPECT_EQ(ask("PUT /v1/kv/a", own + "Origin: http://evil.example\r\n", "x").status, 400u);
  EXPECT_EQ(ask("PUT /v1/kv/a", "Origin: http://evil.example\r\n" + own, "x").status, 400u);
  const std::string site = "Sec-Fetch-Site: same-origin\r\n";
  EXPECT_EQ(ask("PUT /v1/kv/a", own + site + "Sec-Fetch-Site: cross-site\r\n", "x").status, 403u);
  EXPECT_EQ(ask("PUT /v1/kv/a", own + "Sec-Fetch-Site: cross-site\r\n" + site, "x").status, 403u);
  EXPECT_FALSE(node_was_asked());
}

TEST_F(http_browser_test, a_json_body_needs_its_content_type) {
  start();
  const std::string host = "Host: " + own_host() + "\r\n";
  for (auto& [line, body] : writes) {
    if (!body.starts_with('{')) continue;
    for (std::string_view type :
         {"", "Content-Type:\r\n", "Content-Type: text/plain\r\n",
          "Content-Type: text/plain; application/json\r\n",
          "Content-Type: text/plain;charset=application/json\r\n",
          "Content-Type: application/x-www-form-urlencoded\r\n",
          "Content-Type: multipart/form-data; boundary=application/json\r\n",
          "Content-Type: application/jsonp\r\n", "Content-Type: text/plain, application/json\r\n"}) {
      const auto answer = ask(line, host + std::string{type}, body);
      EXPECT_EQ(answer.status, 415u) << line << " " << type;
      EXPECT_THAT(answer.body, HasSubstr("application/json"));
    }
  }
  EXPECT_FALSE(node_was_asked());
  for (std::string_view type : {"application/json", "Application/JSON", "application/json; charset=utf-8",
                                "application/json;charset=UTF-8", " application/json ; charset=\"utf-8\" "})
    EXPECT_EQ(ask("POST /v1/bulk", host + "Content-Type: " + std::string{type} + "\r\n",
                  R"({"items":[{"key":"k","value":"x"}]})")
                  .status,
              200u)
        << type;
}

TEST_F(http_browser_test, a_preflight_gets_no_permission) {
  start();
  const auto answer = ask("OPTIONS /v1/kv/a",
                          "Host: " + own_host() +
                              "\r\nOrigin: http://evil.example\r\nAccess-Control-Request-Method: PUT\r\n");
  EXPECT_EQ(answer.status / 100, 4u);
  EXPECT_THAT(answer.head, Not(HasSubstr("Access-Control")));
}

TEST_F(http_browser_test, unknown_hosts_get_no_data) {
  start();
  for (std::string_view host : {"evil.example", "evil.example:8000", "127.0.0.1.evil.example"}) {
    const auto header = "Host: " + std::string{host} + "\r\n";
    // DNS rebinding: for the browser, the page and the node have the same origin.
    const auto page = header + "Origin: http://" + std::string{host} + "\r\nSec-Fetch-Site: same-origin\r\n";
    for (std::string_view line :
         {"GET /v1/kv/a", "GET /v1/kv", "GET /v1/search?q=x", "GET /v1/cluster", "GET /metrics",
          "GET /openapi.json", "GET /docs", "GET /", "GET /nothing", "GET /v1/bulk"}) {
      const auto answer = ask(line, header);
      EXPECT_EQ(answer.status, 421u) << line;
      EXPECT_THAT(answer.head, HasSubstr("HTTP/1.1 421 Misdirected Request\r\n"));
      EXPECT_THAT(answer.body, HasSubstr("urn:troupe:problem:foreign-host"));
      EXPECT_THAT(answer.body, HasSubstr("hosts in [http]")) << "names the setting";
      EXPECT_THAT(answer.body, HasSubstr(host));
    }
    EXPECT_EQ(ask("HEAD /v1/kv/a", header).status, 421u);
    for (auto& [line, body] : writes)
      EXPECT_EQ(ask(line, page + std::string{json}, body).status, 421u) << line;
  }
  EXPECT_FALSE(node_was_asked());
}

TEST_F(http_browser_test, checks_the_host_of_each_request) {
  start();
  http_client client{gateway->port()};
  const auto get = [](std::string_view version, std::string_view host) {
    return "GET /v1/kv/absent HTTP/" + std::string{version} + "\r\nConnection: keep-alive\r\n" +
           std::string{host} + "\r\n";
  };
  client.send(get("1.1", "Host: localhost\r\n") + get("1.1", "Host: evil.example\r\n") +
              get("1.1", "Host: evil.example\r\n") + get("1.0", "") + get("1.1", "Host: evil.example\r\n") +
              get("1.1", "Host: localhost\r\n"));
  for (unsigned status : {404u, 421u, 421u, 404u, 421u, 404u})
    EXPECT_EQ(client.receive()->status, status);
}

TEST_F(http_browser_test, health_probes_may_use_any_host) {
  start();
  const std::string balancer = "Host: pool-7.balancer.example\r\n";
  EXPECT_EQ(ask("GET /healthz", balancer).status, 200u);
  EXPECT_EQ(ask("GET /readyz", balancer).status, 200u);
  EXPECT_EQ(ask("HEAD /healthz", balancer).status, 200u);
  http_client old{gateway->port()};
  old.send("GET /v1/kv/absent HTTP/1.0\r\n\r\n");
  EXPECT_EQ(old.receive()->status, 404u) << "every browser sends a Host header";
}

TEST_F(http_browser_test, its_own_page_can_write) {
  start();
  for (const auto& host : {own_host(), "127.0.0.1:" + std::to_string(gateway->port()), std::string{"db"}}) {
    const auto page = "Host: " + host + "\r\nOrigin: http://" + host + "\r\nSec-Fetch-Site: same-origin\r\n";
    EXPECT_EQ(ask("GET /docs", page).status, 200u);
    EXPECT_EQ(ask("PUT /v1/kv/a", page + "Content-Type: text/plain\r\n", "x").status, 201u);
    EXPECT_EQ(ask("POST /v1/bulk", page + std::string{json}, R"({"items":[{"key":"k","value":"x"}]})").status,
              200u);
    EXPECT_EQ(ask("POST /v1/snapshot", page).status, 503u) << "the fake node refuses requests of other kinds";
  }
}

TEST_F(http_browser_test, its_own_page_refuses_frames) {
  start();
  EXPECT_THAT(ask("GET /docs", "Host: localhost\r\n").head, HasSubstr("frame-ancestors 'none'"));
}

TEST_F(http_browser_test, the_host_in_an_absolute_target_takes_precedence) {
  start();
  EXPECT_EQ(ask("GET http://evil.example/v1/kv/a", "Host: localhost\r\n").status, 421u);
  EXPECT_FALSE(node_was_asked());
  EXPECT_EQ(ask("GET http://localhost/v1/kv/a", "Host: proxy.example\r\n").status, 404u);
}

TEST_F(http_browser_test, accepts_configured_hosts_and_members) {
  http_hosts hosts;
  hosts.add("db.example.com");
  start({}, hosts);
  const std::string listed = "Host: db.example.com\r\n";
  const std::string proxied =
      "Host: 10.0.0.1:8000\r\nOrigin: https://db.example.com\r\nSec-Fetch-Site: same-origin\r\n";
  const std::string member = "Host: n4.example.com:8000\r\nOrigin: http://n4.example.com:8000\r\n";
  EXPECT_EQ(ask("GET /v1/kv/absent", listed).status, 404u);
  EXPECT_EQ(ask("PUT /v1/kv/a", proxied, "x").status, 201u);
  EXPECT_EQ(ask("PUT /v1/kv/b", member, "x").status, 421u);
  member_status added;
  added.http_address = "n4.example.com:8000";
  gateway->set_members({added});
  EXPECT_EQ(ask("PUT /v1/kv/b", member, "x").status, 201u);
  added.http_address = "n5.example.com:8000";
  gateway->set_members({added});
  EXPECT_EQ(ask("PUT /v1/kv/c", member, "x").status, 421u) << "the address of the member has changed";
  EXPECT_EQ(ask("GET /v1/kv/absent", listed).status, 404u) << "configured names stay valid";
}

} // namespace
} // namespace troupe::net::http_browser_tests
