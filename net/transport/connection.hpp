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

/// A protocol passes it on to the constructor of connection.
struct accepted_socket {
  boost::asio::ip::tcp::socket socket;
  listener& owner;
  connection_id id = {};
  bool surplus = false;
  // From connection::hand_over():
  ssl_pointer ssl = nullptr;
  std::string received = {};
};

/// One read, one peek and one write may be open at a time. Each calls done(error_code, bytes read) once,
/// never before it returns; `done` has to keep the connection and the buffers alive. Once closed() is true,
/// it must use nothing else, because listener and protocol may be gone.
class connection : public std::enable_shared_from_this<connection> {
public:
  using clock = std::chrono::steady_clock;
  using error_code = boost::system::error_code;

  explicit connection(accepted_socket&& accepted);
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;
  virtual ~connection() = default;

  // Called by the listener.

  virtual void start() = 0;
  /// What proceed_later() has asked for.
  virtual void proceed() = 0;
  /// Cuts off a client that is too slow or idle, also during the handshake.
  virtual void check_deadlines(clock::time_point now) = 0;
  /// Accepts no more requests, and closes after the answers to the open ones.
  virtual void drain() = 0;
  /// Closes at once, even with open requests. Ends with close_socket().
  virtual void close() = 0;

  connection_id id() const { return id_; }
  bool closed() const { return closed_; }
  /// Whether the client has closed the connection, or its sending side. One system call.
  bool client_has_closed();
  /// Whether it has closed because it waits no longer: some time after its last bytes, or with bytes that
  /// came `patience` ago. Other clients close their sending side with the request, and still read the answer.
  bool client_has_left(std::chrono::milliseconds patience);
  /// For IPv6 its network, in which one machine can choose any address. Empty if the client is gone.
  std::string client_address() const;
  /// The common name in the client's certificate, if it has shown one, which the handshake has verified.
  std::optional<std::string> client_name() const { return tls_ ? tls_->client_name() : std::nullopt; }

protected:
  /// It is beyond the limit of connections: tell the client so, and close.
  bool surplus() const { return surplus_; }
  bool port_has_tls() const { return owner_.options_.tls != nullptr; }
  bool encrypted() const { return tls_ != nullptr; }
  /// Comes first if the port has TLS. After an error the connection is not encrypted. asio::error::eof: the
  /// client has gone without a word, as a probe of the port does. errc::wrong_protocol_type: it does not
  /// speak TLS, and nothing was read.
  void handshake(std::function<void(error_code)> done);

  template <class Handler>
  void read_some(boost::asio::mutable_buffer into, Handler&& done) {
    // What arrives after finish_sending() is dropped, so it need not be decrypted.
    if (tls_ && !finished_)
      tls_->read_some(into, std::forward<Handler>(done));
    else
      socket_.read_some(into, std::forward<Handler>(done));
  }
  /// Waits until there is something to read, or the client has ended. Not while a read is open.
  template <class Handler>
  void peek(Handler&& done) {
    if (tls_)
      tls_->peek(std::forward<Handler>(done));
    else
      socket_.read_some(boost::asio::buffer(&peeked_, 1), std::forward<Handler>(done), true);
  }
  /// Writes all bytes. No buffer may be empty. With TLS each is a record and a system call of its own.
  template <class Handler>
  void write(std::span<const boost::asio::const_buffer> buffers, Handler&& done) {
    if (tls_)
      tls_->write(buffers, std::forward<Handler>(done));
    else
      socket_.write(buffers, std::forward<Handler>(done));
  }
  /// Has TCP acknowledge what has arrived now, and not with the next answer. One system call.
  void acknowledge_now();
  /// Ends the open operations with operation_aborted.
  void cancel() { socket_.cancel(); }
  /// Closes the sending side. Go on reading until the client closes: closing a socket with unread bytes
  /// resets the connection, and a reset may destroy the last answer before the client has read it.
  void finish_sending();
  /// Also leaves the table, which may be the last owner. `writing`: a write is open.
  void close_socket(bool writing);

  /// The client speaks the protocol of another listener, which gets the socket, its TLS and the bytes that
  /// were read. This connection is closed() then. No operation may be open.
  void hand_over(listener& to, std::string received);
  /// These bytes, for the connection that the other listener has made. At most 64 KiB.
  std::string take_received() { return std::exchange(received_, {}); }

  /// Has proceed() called once at the end of this turn of the event loop, so that one write takes all
  /// answers.
  void proceed_later() {
    if (!std::exchange(proceeds_later_, true)) owner_.proceed_later(shared_from_this());
  }
  void count_timeout() { ++owner_.counters_.timed_out; }

private:
  friend class listener;

  listener& owner_;
  client_socket socket_;
  std::unique_ptr<tls_session> tls_; ///< null: not encrypted
  std::string received_;
  connection_id id_;
  bool surplus_;
  bool proceeds_later_ = false;
  bool finished_ = false; ///< by finish_sending()
  bool closed_ = false;
  char peeked_ = 0;
};

} // namespace troupe::net
