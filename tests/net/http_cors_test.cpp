// Pages of the origins in [http] cors_origins may call a node and read its answers.

#include "tests/net/http_gateway_fixture.hpp"

namespace troupe::net::http_cors_tests {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using namespace test;

const std::string shop = "Origin: https://shop.example\r\nSec-Fetch-Site: cross-site\r\n";
const std::string asks = "Access-Control-Request-Method: PUT\r\n";
const std::string shared = "Access-Control-Allow-Origin: https://shop.example\r\n";

class http_cors_test : public http_gateway_test {
protected:
  void start_with(std::vector<std::string> origins) {
    http_hosts hosts;
    hosts.cors.origins = std::move(origins);
    start({}, hosts);
  }
  static std::string request_of(const std::string& line, const std::string& headers) {
    return line + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: 0\r\n\r\n";
  }
  client_response ask(const std::string& line, const std::string& headers) {
    http_client client{gateway->port()};
    client.send(request_of(line, headers));
    return client.receive().value_or(client_response{});
  }
};

TEST_F(http_cors_test, answers_a_preflight_without_a_body) {
  start_with({"https://shop.example"});
  const auto answer = ask("OPTIONS /v1/kv/a", shop + asks);
  EXPECT_EQ(answer.status, 204u);
  EXPECT_THAT(answer.head, HasSubstr(shared));
  EXPECT_THAT(answer.head, HasSubstr("Access-Control-Allow-Headers: Authorization, "));
  EXPECT_THAT(answer.head, Not(HasSubstr("Content-Length")));
  EXPECT_THAT(answer.head, Not(HasSubstr("Credentials")));
  EXPECT_EQ(ask("OPTIONS /v1/kv/a", shop).status, 405u) << "no preflight";
}

TEST_F(http_cors_test, each_answer_of_a_pipeline_is_for_its_own_origin) {
  start_with({"https://shop.example"});
  http_client client{gateway->port()};
  client.send(request_of("PUT /v1/kv/a", shop) +
              request_of("GET /v1/kv/a", "Origin: https://other.example\r\n") +
              request_of("GET /nothing", shop) + request_of("GET /v1/kv/a", ""));
  for (const bool allowed : {true, false, true, false}) {
    const auto answer = client.receive();
    ASSERT_TRUE(answer);
    EXPECT_NE(answer->status, 403u);
    EXPECT_THAT(answer->head, HasSubstr("Vary: Origin\r\n"));
    EXPECT_EQ(answer->head.find("Access-Control-") != std::string::npos, allowed) << answer->head;
  }
}

TEST_F(http_cors_test, refuses_other_origins_and_names_the_setting) {
  start_with({"https://shop.example"});
  for (const std::string origin : {"http://shop.example", "https://shop.example:8443", "null", "*", ""})
    for (const std::string line : {"OPTIONS /v1/kv/a", "PUT /v1/kv/a"}) {
      const auto answer = ask(line, std::string{asks}.append("Origin: ").append(origin).append("\r\n"));
      EXPECT_EQ(answer.status, 403u) << line << " " << origin;
      EXPECT_THAT(answer.body, HasSubstr("cors_origins"));
      EXPECT_THAT(answer.head, Not(HasSubstr("Access-Control-")));
    }
}

TEST(cors_policy, the_wildcard_origin_is_honoured_only_with_access_control) {
  cors_policy policy{{"*"}};
  EXPECT_FALSE(policy.allows("https://shop.example"));
  EXPECT_FALSE(policy.allows("*"));
  policy.access_control = true;
  EXPECT_TRUE(policy.allows("https://shop.example"));
}

TEST(cors_policy, adds_no_header_by_default) {
  std::string out;
  cors_policy{}.append_headers(out, {});
  EXPECT_EQ(out, "");
}

} // namespace
} // namespace troupe::net::http_cors_tests
