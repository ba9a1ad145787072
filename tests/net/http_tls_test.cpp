// What only HTTPS has. All other tests of the server run with TLS too.

#include "tests/net/http_server_fixture.hpp"

namespace troupe::net::http_tls_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;

class http_tls_test : public http_server_test {
protected:
  bool serves(const server_address& as) {
    http_client client{as};
    client.send(get("/a"));
    const auto response = client.receive();
    return response && response->body == "/a ";
  }
  /// The address, for a client that shows this certificate.
  server_address showing(const certificate& own) { return {server->port(), of_client.put(own, authority)}; }

  certificate_folder of_client;
};

TEST_P(http_tls_test, a_request_without_tls_is_refused_with_the_reason) {
  start();
  http_client client{server->port()};
  client.send(put("/hold/1", "secret"));
  const auto response = client.receive();
  ASSERT_TRUE(response);
  EXPECT_EQ(response->status, 400u);
  EXPECT_THAT(response->body, HasSubstr("https://"));
  client.send(get("/hold/2"));
  EXPECT_EQ(client.receive_rest(), "");
  EXPECT_EQ(counters().handshakes_failed, 1u);
  EXPECT_EQ(counters().in_flight, 0u);
}

TEST_P(http_tls_test, with_an_authority_only_its_clients_are_served) {
  const certificate of_clients{"clients"};
  const certificate_folder other;
  files.authority = other.files().authority;
  of_clients.write(files.authority);
  start();
  EXPECT_TRUE(serves(showing(certificate{"ada", &of_clients})));
  EXPECT_FALSE(serves(address()));
  EXPECT_FALSE(serves(showing(certificate{"ada", &authority}))) << "that is the authority of the server";
  EXPECT_FALSE(serves(showing(certificate{"ada", &of_clients, {-2 * day, -day}})));
  EXPECT_TRUE(eventually([](auto now) { return now.handshakes_failed == 3 && now.connections == 0; }));
}

TEST_P(http_tls_test, a_handshake_has_the_time_of_a_header) {
  server_limits limits;
  limits.header_timeout = 50ms;
  start(limits);
  http_client silent{server->port()};
  http_client slow{server->port()};
  slow.send("\x16\x03");
  EXPECT_TRUE(silent.ended());
  EXPECT_TRUE(slow.ended());
  EXPECT_EQ(counters().timed_out, 2u);
}

TEST_P(http_tls_test, draining_does_not_wait_for_handshakes) {
  budget->connections_max = 1;
  start();
  http_client accepted{server->port()};
  http_client refused{server->port()};
  ASSERT_TRUE(eventually([](auto now) { return now.connections == 2; }));
  on_server([this] { server->drain(); });
  EXPECT_EQ(counters().connections, 0u);
  EXPECT_EQ(refused.receive_rest(), "");
}

TEST_P(http_tls_test, new_connections_get_a_new_certificate_and_open_ones_go_on) {
  start();
  http_client open{address()};
  const certificate next{"next authority"};
  of_server.put(certificate{"n1", &next}, next);
  EXPECT_FALSE(serves(address())) << "clients now trust only the next authority";
  ASSERT_TRUE(credentials->refresh());
  EXPECT_TRUE(serves(address()));
  open.send(get("/b"));
  EXPECT_EQ(open.receive()->body, "/b ");
}

INSTANTIATE_TEST_SUITE_P(, http_tls_test, ::testing::Values(scheme::https), scheme_name);

} // namespace
} // namespace troupe::net::http_tls_tests
