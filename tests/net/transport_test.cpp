// What the transport offers and HTTP does not use: ALPN and the names of clients.

#include "net/transport/connection.hpp"

#include "tests/net/http_client.hpp"
#include "tests/net/test_certificates.hpp"

#include <boost/asio/io_context.hpp>

#include <thread>

namespace troupe::net::transport_tests {
namespace {

using namespace test;

/// Tells the client its name.
class greeter final : public connection {
public:
  using connection::connection;

  void start() override {
    handshake([this, self = shared_from_this()](error_code refused) {
      if (refused) return close();
      text_ = client_name().value_or("nobody") + "\r\n";
      buffer_ = boost::asio::buffer(text_);
      write({&buffer_, 1}, [this, self](error_code, std::size_t) { close(); });
    });
  }
  void proceed() override {}
  void check_deadlines(clock::time_point) override {}
  void drain() override {}
  void close() override { close_socket(false); }

private:
  std::string text_;
  boost::asio::const_buffer buffer_;
};

class transport_test : public ::testing::Test {
protected:
  void start(const char* alpn, bool asks_for_certificate = false) {
    auto files = of_server.put(certificate{"n1", &authority}, authority);
    files.port = tls_port::http;
    listener_options options{"test", "127.0.0.1", 0, tls_credentials::read(files).value(), alpn};
    options.asks_for_certificate = asks_for_certificate;
    options.make_connection = [](accepted_socket&& accepted) {
      return std::make_shared<greeter>(std::move(accepted));
    };
    port = listener::bind(context, std::move(options), std::make_shared<node_budget>()).value();
    port->start();
    thread = std::thread{[this] { context.run(); }};
  }
  void TearDown() override {
    if (!thread.joinable()) return;
    context.stop();
    thread.join();
    port->close();
  }
  server_address offering(std::string alpn) const {
    return {port->port(), tls_files{{}, {}, of_server.files().authority}, std::move(alpn)};
  }
  server_address showing(const certificate& own) const {
    return {port->port(), of_client.put(own, authority)};
  }

  certificate authority{"authority"};
  certificate_folder of_server;
  certificate_folder of_client;
  boost::asio::io_context context{1};
  std::shared_ptr<listener> port;
  std::thread thread;
};

TEST_F(transport_test, alpn_selects_the_configured_protocol_and_refuses_clients_that_offer_only_others) {
  start("h2");
  EXPECT_EQ(http_client{offering("\x08http/1.1\x02h2")}.protocol(), "h2");
  EXPECT_EQ(http_client{offering("\x08http/1.1\x03h2c")}.receive_line(), std::nullopt);
  EXPECT_EQ(http_client{offering("")}.receive_line(), "nobody");
}

TEST_F(transport_test, alpn_is_ignored_if_no_protocol_is_configured) {
  start(nullptr);
  http_client client{offering("\x02h2")};
  EXPECT_EQ(client.protocol(), "");
  EXPECT_EQ(client.receive_line(), "nobody");
}

TEST_F(transport_test, a_client_is_named_only_by_a_valid_certificate_of_the_trusted_authority) {
  start(nullptr, /*asks_for_certificate=*/true);
  EXPECT_EQ(http_client{showing(certificate{"ada", &authority})}.receive_line(), "ada");
  const certificate other{"other"};
  EXPECT_EQ(http_client{showing(certificate{"ada", &other})}.receive_line(), std::nullopt);
  EXPECT_EQ(http_client{showing(certificate{"ada", &authority, {-2 * day, -day}})}.receive_line(),
            std::nullopt);
}

} // namespace
} // namespace troupe::net::transport_tests
