#pragma once

// An HTTP client for tests. It sends any bytes in pieces of any size, and all waits have a deadline.

#include "net/tls/credentials.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net::test {

struct client_response {
  unsigned status = 0;
  std::string head; ///< status line and headers
  std::string body;
};

struct server_address {
  std::uint16_t port = 0;
  /// For HTTPS: the authority of the server, and if they are not empty, certificate and key of the client.
  std::optional<tls_files> tls;
  std::string alpn = {};                          ///< the protocols to offer, each with its length before it
  std::shared_ptr<SSL_SESSION> session = nullptr; ///< to resume
  int tls_version_max = 0;                        ///< 0: the newest
};

class http_client {
public:
  explicit http_client(std::uint16_t port);
  /// After a handshake that failed, the connection is one that has ended.
  explicit http_client(const server_address& server);
  ~http_client();
  http_client(const http_client&) = delete;
  http_client& operator=(const http_client&) = delete;

  /// What the server has chosen by ALPN.
  std::string protocol() const;
  /// For a later connection. Call it after a response.
  std::shared_ptr<SSL_SESSION> session() const;
  bool resumed() const { return SSL_session_reused(tls_.get()) == 1; }
  /// False when the server has closed the connection.
  bool send(std::string_view bytes);
  void finish_sending();
  /// Bytes that were sent and that the server's TCP has not acknowledged.
  int unacknowledged() const;
  /// Sets a small receive buffer, so that the server soon has to wait. Call it before anything is received.
  void shrink_receive_buffer();

  /// The next response. None when the connection ends first. Throws after ten seconds without data.
  /// `head_only`: the response has no body, because it answers a HEAD or has a status of 1xx.
  std::optional<client_response> receive(bool head_only = false);
  /// The next part of a response in chunks; empty: its end. None when the connection ends first.
  std::optional<std::string> receive_chunk();
  /// Up to the next CRLF. None when the connection ends first.
  std::optional<std::string> receive_line();
  /// All that comes until the connection ends.
  std::string receive_rest();
  /// Whether the server closes or resets the connection within ten seconds. Ignores the data that it sends
  /// before.
  bool ended();

private:
  bool fill();
  /// Removes `bytes` of the input, and a CRLF behind them.
  std::optional<std::string> take_line(std::size_t bytes);

  int fd_ = -1;
  ssl_pointer tls_;
  std::string input_;
};

} // namespace troupe::net::test
