#pragma once

// The socket of one connection. Its listener passes on the events of an edge-triggered epoll, and the socket
// remembers whether a read may find something: after a short read it waits for the next event. Asio's sockets
// do not know whether the client has closed, so they pay for each request with a second read, or with an
// epoll_ctl.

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

  /// The epoll flags with which the listener has to register the descriptor, for on_events().
  static const std::uint32_t events;

  /// Takes the descriptor from Asio.
  client_socket(boost::asio::io_context& context, boost::asio::ip::tcp::socket&& accepted);
  client_socket(const client_socket&) = delete;
  client_socket& operator=(const client_socket&) = delete;
  ~client_socket();

  /// Returns the file descriptor, or -1 after close() or release().
  int descriptor() const { return descriptor_; }
  /// Records the epoll events that have `happened`, and calls the handlers that wait for them. The caller
  /// keeps the socket alive during the call.
  void on_events(std::uint32_t happened);

  /// Waits for input, reads at least one byte, and calls done(error_code, bytes read). With `peek` the bytes
  /// stay in the socket. Precondition: `into` is not empty.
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
  /// Ends the operations that wait: their handlers are called later with operation_aborted. The socket stays
  /// open.
  void cancel();
  /// Cancels the operations that wait, and closes the descriptor. Later operations fail.
  void close();
  /// Returns the descriptor without closing it; the caller owns it then. No operation may be open.
  int release() { return std::exchange(descriptor_, -1); }

  // The steps of these operations, for TLS.

  /// Reads with at most one system call, without waiting, and returns the number of bytes. Sets `ec` to
  /// asio::error::would_block if nothing is there, to eof at the end of the input, or to the system's error.
  /// Leaves `ec` unchanged on success. Precondition: `into` is not empty.
  std::size_t receive(boost::asio::mutable_buffer into, error_code& ec, bool peek = false);
  /// Writes with one system call, without waiting, and returns the number of bytes written. Sets `ec` to
  /// asio::error::would_block if the socket takes none, or to the system's error. Leaves `ec` unchanged on
  /// success.
  std::size_t send(boost::asio::const_buffer bytes, error_code& ec);
  /// Calls then(error_code) once, never before it returns: as soon as another receive() may succeed, or with
  /// operation_aborted if cancel() or close() comes first. `then` has to keep the socket alive.
  template <class Then>
  void when_readable(Then then) {
    when(input_, std::move(then));
  }
  /// Does the same as when_readable(), for send(). Here too, `then` has to keep the socket alive.
  template <class Then>
  void when_writable(Then then) {
    when(output_, std::move(then));
  }
  /// Posts the action to the event loop, so that it runs after the other connections have had their turn.
  template <class Action>
  void later(Action action) {
    boost::asio::post(context_, std::move(action));
  }

private:
  /// The state of reading or of writing.
  struct direction {
    bool ready = false;                 ///< a system call may succeed; if not, epoll will report when
    std::function<void()> waiting = {}; ///< empty if no operation waits

    /// Adds a waiter behind any that already waits.
    void add(std::function<void()>&& waiter);
    /// Calls the waiters, if there are any, and forgets them.
    void wake();
  };

  /// Calls `then` once `way` is ready; if it already is, through later(). Passes operation_aborted if
  /// cancel() was called in between. The socket must still exist when `then` is due.
  template <class Then>
  void when(direction& way, Then then) {
    auto waiter = [this, cancels = cancels_, then = std::move(then)]() mutable {
      then(cancels == cancels_ ? error_code{} : error_code{boost::asio::error::operation_aborted});
    };
    if (way.ready) return later(std::move(waiter));
    way.add(std::move(waiter));
  }
  /// Writes what one system call takes, which may be nothing, and advances `rest` and the `offset` in its
  /// first buffer by that much. A full socket is no error.
  error_code send_part(buffers& rest, std::size_t& offset);
  /// Converts the result of a system call: returns the bytes, or sets `ec` from errno and returns 0. EAGAIN
  /// marks `way` as not ready. EINTR is reported as would_block too, but leaves `way` as it is.
  static std::size_t outcome(ssize_t returned, direction& way, error_code& ec);

  boost::asio::io_context& context_;
  int descriptor_;
  std::uint32_t cancels_ = 0; ///< counts the calls of cancel(), so that a waiter can detect one
  direction input_;
  direction output_{true};
  /// The end of the input, an error or urgent data has arrived. From then on a short read does not mean that
  /// the socket is empty, because epoll reports no further event for what is left of these.
  bool reads_until_empty_ = false;
};

} // namespace troupe::net
