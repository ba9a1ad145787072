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
  /// Whether a second connection resumes the session of the first.
  bool resumes(
      server_address as, const std::function<void()>& between = [] {}) {
    bool resumed = false;
    for (const bool first : {true, false}) {
      http_client client{as};
      client.send(get("/a"));
      EXPECT_EQ(client.receive().value().body, "/a ");
      as.session = client.session();
      resumed = client.resumed();
      if (first) between();
    }
    return resumed;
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

TEST_P(http_tls_test, a_session_is_resumed_until_the_certificate_changes) {
  start();
  EXPECT_TRUE(resumes(address()));
  EXPECT_TRUE(resumes(address(), [this] { ASSERT_TRUE(credentials->refresh()); }));
  EXPECT_FALSE(resumes(address(), [this] {
    of_server.put(certificate{"n1", &authority}, authority);
    ASSERT_TRUE(credentials->refresh());
  }));
}

TEST_P(http_tls_test, only_a_full_handshake_gives_a_ticket) {
  start();
  auto as = address();
  const auto next_ticket = [&](bool resumed) {
    http_client client{as};
    client.send(get("/a"));
    EXPECT_TRUE(client.receive());
    EXPECT_EQ(client.resumed(), resumed);
    as.session = client.session();
    const unsigned char* ticket = nullptr;
    std::size_t size = 0;
    SSL_SESSION_get0_ticket(as.session.get(), &ticket, &size);
    return std::string(ticket, ticket + size);
  };
  const auto first = next_ticket(false);
  EXPECT_EQ(next_ticket(true), first);
  of_server.put(certificate{"n1", &authority}, authority);
  ASSERT_TRUE(credentials->refresh());
  const auto second = next_ticket(false);
  EXPECT_NE(second, first);
  EXPECT_EQ(next_ticket(true), second);
}

TEST_P(http_tls_test, no_session_of_tls_1_2_is_resumed) {
  start();
  auto older = address();
  older.tls_version_max = TLS1_2_VERSION;
  EXPECT_FALSE(resumes(older));
}

TEST_P(http_tls_test, a_client_shows_its_certificate_for_every_connection) {
  files.authority = of_server.files().authority;
  start();
  EXPECT_FALSE(resumes(showing(certificate{"ada", &authority})));
}

INSTANTIATE_TEST_SUITE_P(, http_tls_test, ::testing::Values(scheme::https), scheme_name);

} // namespace
} // namespace troupe::net::http_tls_tests
