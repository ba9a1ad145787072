#pragma once

// The HTTP/1.1 server on net/transport: parsing (Boost.Beast), pipelining, limits and time-outs, without
// routes and actors. One thread runs its Asio event loop. All functions must be called on that thread, and
// all callbacks run there, unless a comment says otherwise.

#include "base/result.hpp"
#include "config/limit_settings.hpp"
#include "net/http/hosts.hpp"
#include "net/http/message.hpp"
#include "net/transport/listener.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net {

/// Bounds of all buffers and queues. In brackets: the status of the response when a limit is exceeded. A
/// connection stops reading while it has pipeline_max open requests, or responses of unwritten_bytes_max to
/// write. The node_budget bounds connections, open requests and the memory of bodies and responses
/// (503). A stream that is silent takes about 2.5 KB.
struct server_limits {
  std::size_t header_bytes_max = config::default_limits.http_header_bytes; ///< request line and headers (431)
  std::size_t body_bytes_max = config::default_limits.http_body_bytes;     ///< (413)
  std::size_t pipeline_max = config::default_limits.pipelined_requests; ///< open requests of one connection
  std::size_t unwritten_bytes_max = 4 * 1024 * 1024;                    ///< responses of one connection
  std::chrono::milliseconds idle_timeout = config::default_limits.idle_timeout; ///< between requests
  /// From the first byte to the end of the headers (408); also for the handshake of TLS.
  std::chrono::milliseconds header_timeout = config::default_limits.header_timeout;
  /// For the request body (408) and for a write, each plus the time that its size takes at slowest_pace.
  std::chrono::milliseconds body_timeout = config::default_limits.body_timeout;
  std::chrono::milliseconds write_timeout{30'000};
  std::size_t slowest_pace = 64 * 1024;            ///< bytes a second that a client must read or send
  std::chrono::milliseconds linger_timeout{1'000}; ///< for the client to read the last response
};

/// Identifies one request of one connection. Has no effect when the connection has ended.
struct request_token {
  connection_id connection;
  std::uint64_t sequence = 0; ///< of the request within the connection
  std::size_t charge = 0;     ///< bytes of its body, counted in the memory until it is completed
};

/// A response whose length is not known in advance is a stream, such as one of server-sent events. Its
/// handler writes one part of it at a time: the next one after on_stream_taken(). So the parts for a client
/// that reads slowly do not pile up. `id` is what the handler gave to begin_stream().
class http_stream_handler {
public:
  virtual ~http_stream_handler() = default;
  /// The system has taken all that was written to the stream. The handler calls stream() or end_stream()
  /// once, now or later.
  virtual void on_stream_taken(std::uint64_t /*id*/) {}
  /// The stream is over without end_stream(), because its connection has ended or the server drains. Must not
  /// call the server.
  virtual void on_stream_ended(std::uint64_t /*id*/) {}
};

/// Answers the requests of a server.
class http_handler : public http_stream_handler {
public:
  /// The handler must call complete(token, ...) or begin_stream(token, ...) exactly once, during this call or
  /// later, even if the connection has ended. Of one connection, only GET and HEAD are open at the same time.
  virtual void on_request(http_request&& request, request_token token) = 0;
  /// The header of an upload has been read. The handler must call admit() or turn_away(), during this call or
  /// later. `length`: 0 if it is not known.
  virtual void on_upload(const http_request& /*header*/, std::uint64_t /*length*/, connection_id /*from*/) {}
  /// The last event that the client has, if the request resumes a stream of server-sent events. Temporary
  /// refusals of such a request are sent as net/http/reconnection.hpp says. Sees no body.
  virtual std::optional<std::uint64_t> resumed_event(const http_request&) const { return std::nullopt; }
  /// Header lines for every response, each ended by CRLF. Valid until the next call.
  virtual std::string_view common_headers() { return {}; }
};

/// Counters and gauges for the metrics.
struct server_counters : listener_counters {
  std::uint64_t bad = 0;        ///< requests that could not be parsed or exceeded a limit
  std::uint64_t overloaded = 0; ///< requests beyond node_budget::in_flight_max
  std::size_t in_flight = 0;    ///< requests that the handler has not completed, and streams behind them
  std::size_t streams = 0;      ///< at most one of each connection
  std::size_t memory_bytes = 0; ///< in use of node_budget::memory
};

class http_server {
public:
  /// As listener::bind(). `context` and `handler` must outlive the server. With `tls` it speaks only HTTPS.
  static result<std::unique_ptr<http_server>> listen(boost::asio::io_context& context, http_handler& handler,
                                                     const std::string& host, std::uint16_t port,
                                                     server_limits limits,
                                                     std::shared_ptr<node_budget> budget,
                                                     std::shared_ptr<const tls_credentials> tls = nullptr);
  /// The same for any port. The server sets the callbacks and the interval of `options`.
  static result<std::unique_ptr<http_server>> listen(boost::asio::io_context& context, http_handler& handler,
                                                     listener_options options, server_limits limits,
                                                     std::shared_ptr<node_budget> budget);
  ~http_server();

  std::uint16_t port() const;
  /// For connection::hand_over().
  listener& connections();
  void start();
  /// Sets the names of this node, which decide about http_request::sender from now on.
  void set_hosts(http_hosts hosts);
  /// POST requests to this path are uploads: the handler is asked before their bodies are read. These do not
  /// count in the node_budget, so the handler has to bound their sum.
  void take_uploads(std::string path, std::size_t bytes_max);
  /// Reads the body; on_request() follows. `share` lives as long as the request, also if it is never
  /// complete.
  void admit(connection_id upload, std::shared_ptr<const void> share);
  /// Sends the response instead, and closes the connection.
  void turn_away(connection_id upload, http_response&& response);
  /// Sends the response to one request. Responses of one connection that are completed in the same turn of
  /// the event loop are written together.
  void complete(request_token token, http_response&& response);
  /// Whether the client of an open request has closed the connection, or its sending side. One system call.
  bool client_has_closed(request_token token) const;
  /// As connection::client_has_left().
  bool client_has_left(request_token token, std::chrono::milliseconds patience) const;
  /// For IPv6 its network, in which one machine can choose any address. Empty if the client is gone.
  std::string client_address(request_token token) const;
  /// As connection::client_name().
  std::optional<std::string> client_name(request_token token) const;
  /// In place of complete(): sends the head and the first part, which may be empty, of a stream. False if the
  /// response ends with them, because the client is gone or has sent a HEAD, or because the server drains;
  /// then neither callback follows. They go to `writer`; null: to the handler of the server.
  bool begin_stream(request_token token, http_response&& first, std::uint64_t id,
                    http_stream_handler* writer = nullptr);
  /// Writes the next part. The bytes of parts are counted in the memory only if they are from
  /// node_budget::share().
  void stream(request_token token, http_body&& part);
  /// Writes the last part, which may be empty, and ends the response.
  void end_stream(request_token token, http_body&& last = {});
  /// Stops accepting and reading, and ends all streams. Idle connections close at once, others after the
  /// responses to their open requests.
  void drain();
  /// Closes every connection, even with open requests.
  void close();
  /// Whether no connection is open.
  bool idle() const;
  server_counters counters() const;

private:
  struct impl;
  explicit http_server(std::unique_ptr<impl> implementation);
  std::unique_ptr<impl> impl_;
};

} // namespace troupe::net
