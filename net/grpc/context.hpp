#pragma once

// What all connections of a gRPC port share. For the thread of the event loop.

#include "net/grpc/call.hpp"

#include <functional>

namespace troupe::net {

struct grpc_limits {
  /// The most open calls of one connection. Clients are told this number, and let further calls wait.
  static constexpr std::uint32_t streams_max = 10'000;
  /// The most open calls of all connections of the port. Further calls end with UNAVAILABLE.
  static constexpr std::size_t calls_max = 100'000;
  /// HTTP/2's flow-control window of a stream: what a client may send while its messages are not taken.
  static constexpr std::uint32_t stream_window_bytes = 1u << 20;
  static constexpr std::uint32_t connection_window_bytes = 16u << 20;
  /// A stream with so many unsent bytes is congested.
  static constexpr std::size_t congestion_bytes = 256u << 10;
  /// The client of one connection may cancel `resets_burst` calls at once, and then `resets_rate` in each
  /// second. Beyond that it loses the connection.
  static constexpr std::uint64_t resets_burst = 20'000;
  static constexpr std::uint64_t resets_rate = 2'000;
  /// In bytes per second. A message may take message_timeout to arrive, plus the time that the bytes received
  /// so far take at this pace.
  static constexpr std::size_t slowest_pace = 64u << 10;

  /// The largest size of a call's header fields, as SETTINGS_MAX_HEADER_LIST_SIZE counts it.
  std::size_t header_bytes_max = config::default_limits.http_header_bytes;
  /// The longest time from accepting the socket to the client's first SETTINGS frame.
  std::chrono::milliseconds preface_timeout = config::default_limits.header_timeout;
  /// How long a call waits for the rest of its header fields or of a message; see slowest_pace. A client
  /// stream may pause between messages for any time.
  std::chrono::milliseconds message_timeout = config::default_limits.body_timeout;
  /// How long a client may take no bytes of an answer. After that, a call is reset if it is finished or the
  /// node's memory is full. A connection is closed if one write to its socket takes this long.
  std::chrono::milliseconds write_timeout{30'000};
};

/// Returns whether calls of the method may last without a bound: streams, and calls that wait for other
/// clients.
inline bool takes_any_time(const rpc_method& method) {
  return method.client_streams || method.server_streams || method.may_wait;
}

/// A call that is over, for the metrics and the log.
struct ended_call {
  std::size_t method = 0; ///< an index into rpc_service::methods(), or its size for an unknown path
  rpc_code code = rpc_code::ok;
  std::size_t request_bytes = 0; ///< of the messages as received, with their five-byte prefixes
  std::size_t answer_bytes = 0;  ///< of the messages queued, without prefixes
  std::chrono::nanoseconds took{};
};

/// The answer to a GET of plain HTTP.
struct plain_page {
  unsigned status = 200;
  std::string_view content_type; ///< a string literal
  std::string body;
};
/// Answers a plain GET or HEAD. `target` is the path with its query, cut to 1 KiB, or empty if it names a
/// gRPC method. The function calls its last argument once with the page, perhaps before it returns.
using page_source =
    std::function<void(std::string_view target, const credentials& from, std::function<void(plain_page)>)>;

struct grpc_context {
  rpc_service& service;
  memory_budget& memory;
  grpc_limits limits = {};
  /// One line of text, without a newline, for a client that does not speak gRPC, which tells it where to go
  /// instead.
  std::string advice = {};
  /// Answers plain GET and HEAD requests over HTTP/2. Clients with other plain requests are then told to
  /// repeat them in HTTP/1.1. If it is empty, all plain requests get `advice`.
  page_source pages = {};
  /// Is called when the header fields of a gRPC call are complete, even if the call is then refused. `method`
  /// is as in ended_call.
  std::function<void(std::size_t method)> on_begun = [](std::size_t) {};
  /// Is called once when a gRPC call is over, after its handler is destroyed. Plain requests are left out. A
  /// call that ends before its header fields are complete may come here without on_begun.
  std::function<void(const ended_call&)> on_ended = [](const ended_call&) {};
  std::size_t calls = 0;            ///< open calls, including plain requests
  std::uint64_t received_bytes = 0; ///< of all calls so far, counted as ended_call::request_bytes
  std::uint64_t sent_bytes = 0;     ///< of all calls so far, counted as ended_call::answer_bytes
  std::span<const rpc_method> methods = service.methods();
};

/// What a session needs of its connection.
class grpc_client {
public:
  virtual ~grpc_client() = default;

  /// Asks the connection to call grpc_session::advance() soon, but not from within this function.
  virtual void wake() = 0;
  /// Returns the client's address, for rpc_call::client_address().
  virtual std::string address() const = 0;
  /// Returns the name in the client's certificate, for credentials::certified_name. It is empty if there is
  /// none, or if the port does not take certificates for users.
  virtual const blob& certified_name() const = 0;
  virtual connection_guard client_guard() const = 0;
};

} // namespace troupe::net
