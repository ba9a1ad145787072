#pragma once

// The socket of one connection. Its listener reports the edges of epoll, and the socket remembers whether a
// read may find something: after a short read it waits for the next edge. Asio's sockets do not know whether
// the client has closed, so they pay for each request with a second read, or with an epoll_ctl.

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>

#include <cstdint>
#include <functional>
#include <span>
#include <utility>

namespace troupe::net {

/// For the thread of the event loop. Each operation calls its handler once, never before it returns; the
/// handler has to keep the socket and the buffers alive. Errors: asio::error::eof when the client has ended,
/// operation_aborted after cancel() or close(), and those of the system.
class client_socket {
public:
  using error_code = boost::system::error_code;
  using buffers = std::span<const boost::asio::const_buffer>;

  /// What on_events() has to be told, as flags of epoll.
  static const std::uint32_t events;

  /// Takes the descriptor from Asio.
  client_socket(boost::asio::io_context& context, boost::asio::ip::tcp::socket&& accepted);
  client_socket(const client_socket&) = delete;
  client_socket& operator=(const client_socket&) = delete;
  ~client_socket();

  /// -1 after close().
  int descriptor() const { return descriptor_; }
  /// Calls the handlers that wait for these events. The caller keeps the socket alive.
  void on_events(std::uint32_t happened);

  /// Calls done(error_code, bytes). `peek`: the bytes stay in the socket. `into` is not empty.
  template <class Handler>
  void read_some(boost::asio::mutable_buffer into, Handler done, bool peek = false) {
    when_readable([this, into, peek, done = std::move(done)](error_code ec) mutable {
      const auto bytes = ec ? 0 : receive(into, ec, peek);
      if (ec == boost::asio::error::would_block) return read_some(into, std::move(done), peek);
      done(ec, bytes);
    });
  }
  /// Writes all bytes, from `offset` in the first buffer on, and calls done(error_code, 0).
  template <class Handler>
  void write(buffers rest, Handler done, std::size_t offset = 0) {
    if (const auto ec = send_part(rest, offset); ec || rest.empty())
      return later([ec, done = std::move(done)]() mutable { done(ec, 0); });
    when_writable([this, rest, offset, done = std::move(done)](error_code ec) mutable {
      if (ec) return done(ec, 0);
      write(rest, std::move(done), offset);
    });
  }
  /// Ends the operations that wait.
  void cancel();
  void close();
  /// Gives up the descriptor. No operation may be open.
  int release() { return std::exchange(descriptor_, -1); }

  // The steps of these operations, for TLS.

  /// At most one system call each, which does not wait: asio::error::would_block.
  std::size_t receive(boost::asio::mutable_buffer into, error_code& ec, bool peek = false);
  std::size_t send(boost::asio::const_buffer bytes, error_code& ec);
  /// Call then(error_code) as soon as another receive() or send() may succeed.
  template <class Then>
  void when_readable(Then then) {
    when(input_, std::move(then));
  }
  template <class Then>
  void when_writable(Then then) {
    when(output_, std::move(then));
  }
  /// After the other connections have had their turn.
  template <class Action>
  void later(Action action) {
    boost::asio::post(context_, std::move(action));
  }

private:
  struct direction {
    bool ready = false; ///< if not, an event will come
    std::function<void()> waiting = {};

    void add(std::function<void()>&& waiter);
    void wake();
  };

  template <class Then>
  void when(direction& way, Then then) {
    auto waiter = [this, cancels = cancels_, then = std::move(then)]() mutable {
      then(cancels == cancels_ ? error_code{} : error_code{boost::asio::error::operation_aborted});
    };
    if (way.ready) return later(std::move(waiter));
    way.add(std::move(waiter));
  }
  /// Advances both arguments by what one system call takes, which may be nothing.
  error_code send_part(buffers& rest, std::size_t& offset);
  /// The bytes that a system call has returned, or its error.
  static std::size_t outcome(ssize_t returned, direction& way, error_code& ec);

  boost::asio::io_context& context_;
  int descriptor_;
  std::uint32_t cancels_ = 0;
  direction input_;
  direction output_{true};
  /// The end of the input, an error or urgent data has arrived. No event follows for what a short read leaves
  /// of these.
  bool reads_until_empty_ = false;
};

} // namespace troupe::net
