#pragma once

// A port: accepts connections, keeps the table of them within the node's limit, and tells them the time.
// What they read and write is up to their protocol (net/transport/connection.hpp). One thread runs the event
// loop. All functions but bind() must be called on that thread, and all callbacks run there.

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

/// Finds a connection as long as it is open, and no other afterwards.
struct connection_id {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;
};

struct listener_options {
  std::string protocol; ///< for messages: "HTTP"
  std::string host;
  std::uint16_t port = 0;                               ///< 0: any free one
  std::shared_ptr<const tls_credentials> tls = nullptr; ///< null: no TLS
  /// A string literal with the preferred protocol first, such as "h2,http/1.1". A client that offers only
  /// other protocols is refused. Null: no ALPN.
  const char* alpn = nullptr;
  /// Has the system find clients that have vanished, within two minutes: for a protocol without idle
  /// time-out.
  bool tcp_keepalive = false;
  /// Between two calls of connection::check_deadlines().
  std::chrono::milliseconds sweep_interval{250};
  /// Makes the protocol's connection.
  std::function<std::shared_ptr<connection>(accepted_socket&&)> make_connection = {};
  /// Called before the deadlines are checked, and for the first connection after a time without any.
  std::function<void()> on_sweep = [] {};
  /// False: clients need no certificate, even if `tls` has a CA for them.
  bool asks_for_certificate = true;
  /// False: it has no address, and gets its connections from connection::hand_over().
  bool binds = true;
  /// It listens on ::1 too, if it can: some clients take only that for "localhost".
  bool also_ipv6_loopback = false;
};

struct listener_counters {
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;           ///< connections beyond node_budget::connections_max
  std::uint64_t timed_out = 0;         ///< connections that their protocol closed because of a time-out
  std::uint64_t handshakes_failed = 0; ///< of TLS, and clients that came without it
  std::size_t connections = 0;         ///< open
};

/// Pending operations keep it alive, so its owner must call close(). No callback follows that.
class listener : public std::enable_shared_from_this<listener> {
public:
  /// So many connections beyond the limit are told why they are refused. Others are closed at once.
  static constexpr std::size_t surplus_max = 64;

  /// Binds and listens; start() begins to accept. errc::locked when the address is in use, errc::unavailable
  /// when this machine does not have it yet or the name server does not answer, errc::invalid_argument for
  /// the rest. Any thread may call it before `context` runs.
  static result<std::shared_ptr<listener>> bind(boost::asio::io_context& context, listener_options options,
                                                std::shared_ptr<node_budget> budget);
  ~listener();

  std::uint16_t port() const { return options_.port; }
  void start();
  /// Stops accepting, and calls connection::drain() of each.
  void drain();
  /// Stops accepting, and closes every connection.
  void close();

  /// Null when the connection has ended.
  connection* find(connection_id id) const {
    auto& entry = table_[id.slot];
    return entry.generation == id.generation ? entry.open.get() : nullptr;
  }
  /// `action` may close the connection.
  void for_each(const std::function<void(connection&)>& action);
  const listener_counters& counters() const { return counters_; }

private:
  friend class connection;
  struct entrance;
  struct sockets;
  struct table_entry {
    std::shared_ptr<connection> open;
    std::uint32_t generation = 0;
  };

  listener(std::unique_ptr<sockets> bound, listener_options options, std::shared_ptr<node_budget> budget);
  boost::asio::io_context& context() const;
  void accept(entrance& at);
  void accept_later(entrance& at);
  void stop_accepting();
  void add(accepted_socket&& accepted);
  void pass_on(connection& leaving, listener& to, std::string received);
  void remove(connection_id id);
  /// Waits for the events of the connections, and passes them on.
  void poll();
  void proceed_later(std::shared_ptr<connection> waiting);
  /// Goes on while there are connections.
  void sweep();

  std::unique_ptr<sockets> sockets_;
  listener_options options_;
  std::shared_ptr<node_budget> budget_;
  listener_counters counters_;
  std::vector<table_entry> table_; ///< at most connections_max + surplus_max entries
  std::vector<std::uint32_t> free_;
  std::vector<std::shared_ptr<connection>> to_proceed_;
  std::vector<std::shared_ptr<connection>> proceeding_;
  bool accepting_ = true;
  bool sweeping_ = false;
  bool closed_ = false;
};

} // namespace troupe::net
