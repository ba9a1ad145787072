#pragma once

// What the connections of all protocols have in common: a socket, perhaps with TLS, and a slot in the table
// of their listener. Includes Asio, so keep the files that include this header few.

#include "net/transport/client_socket.hpp"
#include "net/transport/listener.hpp"
#include "net/transport/tls_session.hpp"

#include <boost/asio/ip/tcp.hpp>

#include <optional>
#include <span>

namespace troupe::net {

/// What a listener gives to listener_options::make_connection. A protocol passes it on to the constructor of
/// connection.
struct accepted_socket {
  boost::asio::ip::tcp::socket socket;
  listener& owner;
  connection_id id = {};
  bool surplus = false; ///< it is beyond the node's limit of connections
  connection_guard guard = {};
  // Set only by connection::hand_over(): the established TLS session, and the bytes already read.
  ssl_pointer ssl = nullptr;
  std::string received = {};
};

/// The base class of each protocol's connection. One read, one peek and one write may be open at a time. Each
/// calls done(error_code, bytes read) once, never before it returns; `done` has to keep the connection and
/// the buffers alive. Once closed() is true, `done` must use nothing else, because listener and protocol may
/// be gone.
class connection : public std::enable_shared_from_this<connection> {
public:
  using clock = std::chrono::steady_clock;
  using error_code = boost::system::error_code;

  explicit connection(accepted_socket&& accepted);
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;
  virtual ~connection() = default;

  // Called by the listener.

  /// Begins to serve the client. It is called once, when the connection is in the listener's table.
  virtual void start() = 0;
  /// Does the work that was put off with proceed_later(). It is not called on a closed connection.
  virtual void proceed() = 0;
  /// Cuts off a client that is too slow or idle, also during the handshake. It is called once in each
  /// listener_options::sweep_interval.
  virtual void check_deadlines(clock::time_point now) = 0;
  /// Accepts no more requests, and closes after the answers to the open ones.
  virtual void drain() = 0;
  /// Closes at once, even with open requests. An implementation must end by calling close_socket().
  virtual void close() = 0;

  connection_id id() const { return id_; }
  bool closed() const { return closed_; }
  /// Returns the guard of the port that has accepted the client, as it holds for that client.
  connection_guard guard() const { return guard_; }
  /// Returns whether the client has closed the connection, or its sending side. Returns false once this
  /// connection is closed(). Costs one system call.
  bool client_has_closed();
  /// Returns whether the client has closed because it no longer waits for an answer: it closed at least 100
  /// ms after its last bytes, or it has closed and those came at least `patience` ago. Closing alone does not
  /// tell, because some clients close their sending side with the request, and still read the answer.
  bool client_has_left(std::chrono::milliseconds patience);
  /// Returns the client's IP address, without the port. For IPv6 returns its /64 network, in which one
  /// machine can choose any address. Returns an empty string if the client is gone.
  std::string client_address() const;
  /// Returns the common name in the client's certificate, which the handshake has verified. Returns nothing
  /// without a certificate, or unless it has exactly one such name.
  std::optional<std::string> client_name() const { return tls_ ? tls_->client_name() : std::nullopt; }

protected:
  /// Returns whether the connection is beyond the node's limit. The protocol must then tell the client so,
  /// and close.
  bool surplus() const { return surplus_; }
  bool port_has_tls() const { return owner_.options_.tls != nullptr; }
  bool encrypted() const { return tls_ != nullptr; }
  /// Performs the server's side of the TLS handshake, and calls `done`. If the port has TLS, call it before
  /// any other operation. After an error the connection is not encrypted. asio::error::eof means that the
  /// client has gone without a word, as a probe of the port does; errc::wrong_protocol_type that it does not
  /// speak TLS, and nothing was read.
  void handshake(std::function<void(error_code)> done);

  /// Waits for input and reads at least one byte, decrypted if the connection has TLS. After finish_sending()
  /// the bytes are not decrypted, and only good for dropping. Precondition: `into` is not empty.
  template <class Handler>
  void read_some(boost::asio::mutable_buffer into, Handler&& done) {
    // What arrives after finish_sending() is dropped, so it need not be decrypted.
    if (tls_ && !finished_)
      tls_->read_some(into, std::forward<Handler>(done));
    else
      socket_.read_some(into, std::forward<Handler>(done));
  }
  /// Calls `done` when there is something to read or the client has ended, and consumes nothing. Do not call
  /// it while a read is open.
  template <class Handler>
  void peek(Handler&& done) {
    if (tls_)
      tls_->peek(std::forward<Handler>(done));
    else
      socket_.read_some(boost::asio::buffer(&peeked_, 1), std::forward<Handler>(done), true);
  }
  /// Writes all bytes. No buffer may be empty. With TLS each takes at least one record and one system call.
  /// Unless they are few, they take turns with those of other connections (net/transport/loop_turns.hpp).
  template <class Handler>
  void write(std::span<const boost::asio::const_buffer> buffers, Handler&& done) {
    if (boost::asio::buffer_size(buffers) <= loop_turns::small_bytes)
      write_now(buffers, std::forward<Handler>(done));
    else
      write_slice(std::make_shared<long_write>(long_write{buffers, std::forward<Handler>(done)}));
  }
  /// Makes TCP acknowledge the received bytes at once, and not with the next answer. Costs one system call.
  void acknowledge_now();
  /// Ends the operations that wait for the socket: their `done` is called later with operation_aborted.
  void cancel() { socket_.cancel(); }
  /// Closes the sending side. Go on reading until the client closes: closing a socket with unread bytes
  /// resets the connection, and a reset may destroy the last answer before the client has read it.
  void finish_sending();
  /// Closes the socket and leaves the listener's table, which may be the last owner of this object. Does
  /// nothing if already closed. Pass `writing` if a write is open: then TLS sends no close_notify.
  void close_socket(bool writing);

  /// Passes the socket, its TLS session and the bytes that were read to another listener, whose protocol the
  /// client speaks. If that one no longer accepts, the socket is closed. This connection is closed()
  /// afterwards, and has left its listener's table, which may have been its last owner. No operation may be
  /// open.
  void hand_over(listener& to, std::string received);
  /// Returns the bytes that were read before hand_over() led to this connection, at most 64 KiB. They precede
  /// those in the socket. Empty on a second call, and for a connection that was accepted directly.
  std::string take_received() { return std::exchange(received_, {}); }

  /// Has proceed() called once at the end of this turn of the event loop, so that one write takes all
  /// answers.
  void proceed_later() {
    if (!std::exchange(proceeds_later_, true)) owner_.proceed_later(shared_from_this());
  }
  /// Adds one to listener_counters::timed_out. It does not close the connection.
  void count_timeout() { ++owner_.counters_.timed_out; }

private:
  friend class listener;

  struct long_write {
    std::span<const boost::asio::const_buffer> rest;
    std::function<void(error_code, std::size_t)> done;
    std::size_t offset = 0;                            ///< in the first buffer of `rest`
    std::vector<boost::asio::const_buffer> slice = {}; ///< is being written, and comes before `rest`
  };

  template <class Handler>
  void write_now(std::span<const boost::asio::const_buffer> buffers, Handler&& done) {
    if (tls_)
      tls_->write(buffers, std::forward<Handler>(done));
    else
      socket_.write(buffers, std::forward<Handler>(done));
  }
  void write_slice(const std::shared_ptr<long_write>& open);

  listener& owner_;
  client_socket socket_;
  std::unique_ptr<tls_session> tls_; ///< null: not encrypted
  std::string received_;
  connection_id id_;
  bool surplus_;
  connection_guard guard_;
  bool proceeds_later_ = false;
  bool finished_ = false; ///< by finish_sending()
  bool closed_ = false;
  char peeked_ = 0;
};

} // namespace troupe::net
