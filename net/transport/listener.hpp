#pragma once

// A listening port: accepts connections, keeps a table of them within the node's limit, and has them check
// their deadlines. What they read and write is up to their protocol (net/transport/connection.hpp). One
// thread runs the event loop. All functions but bind() must be called on that thread, and all callbacks run
// there.

#include "base/connection_guard.hpp"
#include "base/result.hpp"
#include "net/transport/node_budget.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace boost::asio {
class io_context;
}

namespace troupe::net {

class connection;
class tls_credentials;
struct accepted_socket;

/// Identifies a connection of one listener while it is open. It never matches a later connection in the same
/// slot.
struct connection_id {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;
};

struct listener_options {
  std::string protocol;   ///< for messages: "HTTP"
  std::string host;       ///< an IP address, or a name, of which the first IPv4 address is preferred
  std::uint16_t port = 0; ///< 0: any free one
  std::shared_ptr<const tls_credentials> tls = nullptr; ///< null: no TLS
  /// The protocols for ALPN: a string literal with the preferred one first, such as "h2,http/1.1". A client
  /// that offers only other protocols is refused. Null: no ALPN.
  const char* alpn = nullptr;
  /// Turns on TCP keepalive, which finds vanished clients within two minutes. It is for a protocol without an
  /// idle timeout.
  bool tcp_keepalive = false;
  /// The time between two calls of connection::check_deadlines().
  std::chrono::milliseconds sweep_interval{250};
  /// Must be set. Makes the protocol's connection for an accepted socket; the listener then starts it.
  std::function<std::shared_ptr<connection>(accepted_socket&&)> make_connection = {};
  /// Called before the deadlines are checked, and for the first connection after a time without any.
  std::function<void()> on_sweep = [] {};
  /// False: clients need no certificate, even if `tls` has a CA for them.
  bool asks_for_certificate = true;
  /// False: the listener has no address, and gets its connections only from connection::hand_over().
  bool binds = true;
  /// True: it listens on ::1 too, because some clients take only that for "localhost". It is no error if that
  /// fails.
  bool also_ipv6_loopback = false;
  connection_guard guard = {}; ///< for the clients on other machines
};

struct listener_counters {
  std::uint64_t accepted = 0;          ///< including those handed over to it, and those then refused
  std::uint64_t refused = 0;           ///< beyond node_budget::connections_max, or not taken by epoll
  std::uint64_t timed_out = 0;         ///< connections that their protocol closed because of a time-out
  std::uint64_t handshakes_failed = 0; ///< includes clients without TLS, but none that closed without a word
  std::size_t connections = 0;         ///< open
};

/// Pending operations keep a listener alive, so its owner must call close(). No callback follows that call.
class listener : public std::enable_shared_from_this<listener> {
public:
  /// Up to so many connections beyond the limit are given to their protocol, which tells them why they are
  /// refused. Further ones are closed at once.
  static constexpr std::size_t surplus_max = 64;

  /// Binds and listens; start() begins to accept. errc::locked when the address is in use, errc::unavailable
  /// when this machine does not have it yet or the name server does not answer, errc::invalid_argument for
  /// the rest. Any thread may call it before `context` runs.
  static result<std::shared_ptr<listener>> bind(boost::asio::io_context& context, listener_options options,
                                                std::shared_ptr<node_budget> budget);
  ~listener();

  /// Returns the bound port: the one that the system chose, if the options had 0.
  std::uint16_t port() const { return options_.port; }
  /// Begins to accept connections and to pass on the events of their sockets. Call it once, also on a
  /// listener without an address.
  void start();
  /// Stops accepting for good, and calls connection::drain() of each open connection.
  void drain();
  /// Stops accepting for good, and closes every connection.
  void close();

  /// Returns the connection, or null if it has ended. Precondition: the id comes from this listener.
  connection* find(connection_id id) const {
    auto& entry = table_[id.slot];
    return entry.generation == id.generation ? entry.open.get() : nullptr;
  }
  /// Calls `action` for each open connection. It may close the connection.
  void for_each(const std::function<void(connection&)>& action);
  const listener_counters& counters() const { return counters_; }

private:
  friend class connection;
  /// One listening socket. There are two with also_ipv6_loopback, and none without `binds`.
  struct entrance;
  /// The objects of Asio, which this header does not include.
  struct sockets;
  struct table_entry {
    std::shared_ptr<connection> open; ///< null while the slot is free
    std::uint32_t generation = 0;
  };

  listener(std::unique_ptr<sockets> bound, listener_options options, std::shared_ptr<node_budget> budget);
  boost::asio::io_context& context() const;
  /// Accepts connections at this socket, one after the other, until stop_accepting().
  void accept(entrance& at);
  /// Resumes accept() 100 ms after a failure. Without free descriptors, an immediate retry would only keep
  /// the CPU busy.
  void accept_later(entrance& at);
  /// Closes the listening sockets. From then on, sockets that other listeners hand over are closed too.
  void stop_accepting();
  /// Makes the protocol's connection for the socket, enters it in the table and starts it. Closes the socket
  /// instead if the limit is exceeded by surplus_max, or epoll cannot register it.
  void add(accepted_socket&& accepted);
  /// Implements connection::hand_over(): removes `leaving`, and adds its socket to `to`. Closes the socket if
  /// `to` no longer accepts.
  void pass_on(connection& leaving, listener& to, std::string received);
  /// Frees the connection's slot and its share of the budget. That may destroy the connection.
  void remove(connection_id id);
  /// Waits for epoll events and passes them to the connections' sockets, again and again until close(). Does
  /// not block.
  void poll();
  void pass_on_events();
  /// Queues the connection for connection::proceed(). One posted handler serves all that are queued, and
  /// skips those that have closed.
  void proceed_later(std::shared_ptr<connection> waiting);
  /// After each sweep_interval, calls on_sweep and has every connection check its deadlines. Ends when no
  /// connection is left; add() starts it again.
  void sweep();

  std::unique_ptr<sockets> sockets_;
  listener_options options_;
  std::shared_ptr<node_budget> budget_;
  listener_counters counters_;
  std::vector<table_entry> table_;                      ///< at most connections_max + surplus_max entries
  std::vector<std::uint32_t> free_;                     ///< unused slots of table_
  std::vector<std::shared_ptr<connection>> to_proceed_; ///< queued by proceed_later()
  std::vector<std::shared_ptr<connection>> proceeding_; ///< taken from that queue, and being served
  bool accepting_ = true;
  bool sweeping_ = false;
  bool closed_ = false;
};

} // namespace troupe::net
