#pragma once

// TLS on the socket of one connection. OpenSSL reads and writes the socket itself, and the event loop
// only waits until it is ready. Asio's own ssl::stream is not used: it holds four buffers of 17 KB for every
// connection, also for an idle watcher, it cannot peek, and a read of it cannot be aborted safely.

#include "net/tls/credentials.hpp"
#include "net/transport/client_socket.hpp"

#include <functional>
#include <optional>
#include <span>
#include <string>

namespace troupe::net {

/// For the thread of the socket. One read, one peek and one write may be open at a time. Each calls its
/// handler once, never before it returns; the handler has to keep session, socket and buffers alive. Errors:
/// asio::error::eof when the client has ended, operation_aborted after cancel() or close() of the socket,
/// errc::protocol_error for all others.
class tls_session {
public:
  using error_code = boost::system::error_code;
  using handler = std::function<void(error_code, std::size_t bytes)>;

  /// With a null `ssl` the handshake fails.
  tls_session(client_socket& socket, ssl_pointer ssl) : socket_(socket), ssl_(std::move(ssl)) {}
  tls_session(const tls_session&) = delete; // OpenSSL has its address

  /// Comes before all other operations. errc::wrong_protocol_type: the client does not speak TLS, and nothing
  /// was taken from the socket.
  void handshake(handler done);
  /// In place of handshake(), with what release() of another session has returned.
  void resume();
  /// No operation may be open, and none may follow.
  ssl_pointer release() { return std::move(ssl_); }
  void read_some(boost::asio::mutable_buffer into, handler done);
  /// Waits until there is something to read, or the client has ended. Not while a read is open.
  void peek(handler done);
  /// Writes all bytes. No buffer may be empty.
  void write(std::span<const boost::asio::const_buffer> buffers, handler done);
  /// Tells the client that nothing follows (close_notify), if that needs no waiting.
  void finish();
  /// The common name in the client's verified certificate. None without a certificate, or unless it has
  /// exactly one such name.
  std::optional<std::string> client_name() const;

private:
  /// Repeats `call(bytes)`, which returns what OpenSSL does, until it no longer needs to wait for the socket.
  /// `waited`: the operation has returned to its caller, so `done` may be called at once.
  template <class Call>
  void attempt(Call call, handler done, bool waited = false);
  /// What the socket calls when the wait is over.
  template <class Call>
  auto next_attempt(Call call, handler done);
  /// Does not ask OpenSSL while neither it nor the socket has anything.
  template <class Call>
  void attempt_with_input(Call call, handler done);
  bool has_input() const;
  // How OpenSSL reaches the socket.
  static const BIO_METHOD* socket_method();
  bool attach_socket();
  int receive(BIO* bio, char* into, int size);
  int send(BIO* bio, const char* bytes, int size);

  client_socket& socket_;
  ssl_pointer ssl_;
  bool peeking_ = false;  ///< a peek is open, and no read has begun since
  bool failed_ = false;   ///< OpenSSL must not be asked to write after an error
  bool may_read_ = false; ///< this attempt has not read from the socket yet
  bool client_ended_ = false;
  char peeked_ = 0;
};

} // namespace troupe::net
