#pragma once

// What all connections of a gRPC port share. For the thread of the event loop.

#include "net/grpc/call.hpp"

#include <functional>

namespace troupe::net {

struct grpc_limits {
  /// Open calls of one connection. Clients are told, and let further calls wait.
  static constexpr std::uint32_t streams_max = 10'000;
  /// Open calls of all connections.
  static constexpr std::size_t calls_max = 100'000;
  /// What a client may send on a stream whose messages are not taken.
  static constexpr std::uint32_t stream_window_bytes = 1u << 20;
  static constexpr std::uint32_t connection_window_bytes = 16u << 20;
  /// A stream with so many unsent bytes is congested.
  static constexpr std::size_t congestion_bytes = 256u << 10;
  /// Calls that the client of one connection may cancel at once, and then in each second.
  static constexpr std::uint64_t resets_burst = 20'000;
  static constexpr std::uint64_t resets_rate = 2'000;
  /// Bytes in a second. A message may take message_timeout plus the time that its bytes take at this pace.
  static constexpr std::size_t slowest_pace = 64u << 10;

  /// Of a call's metadata, as SETTINGS_MAX_HEADER_LIST_SIZE counts them.
  std::size_t header_bytes_max = config::default_limits.http_header_bytes;
  /// From the accepted socket to the client's first SETTINGS.
  std::chrono::milliseconds preface_timeout = config::default_limits.header_timeout;
  std::chrono::milliseconds message_timeout = config::default_limits.body_timeout;
  /// For which a client may take nothing of an answer.
  std::chrono::milliseconds write_timeout{30'000};
};

/// A stream, or a call that waits for others.
inline bool takes_any_time(const rpc_method& method) {
  return method.client_streams || method.server_streams || method.may_wait;
}

/// A call that is over, for the metrics and the log.
struct ended_call {
  std::size_t method = 0; ///< an index into rpc_service::methods(); their number for any other path
  rpc_code code = rpc_code::ok;
  std::size_t request_bytes = 0;
  std::size_t answer_bytes = 0;
  std::chrono::nanoseconds took{};
};

/// The answer to a GET of plain HTTP.
struct plain_page {
  unsigned status = 200;
  std::string_view content_type; ///< a string literal
  std::string body;
};
/// Calls the last argument once, perhaps before it returns.
using page_source =
    std::function<void(std::string_view target, const credentials& from, std::function<void(plain_page)>)>;

struct grpc_context {
  rpc_service& service;
  memory_budget& memory;
  grpc_limits limits = {};
  /// For a client that is not one of gRPC: where it should go. One line.
  std::string advice = {};
  /// Answers GET and HEAD. Clients with other plain requests are then told to repeat them in HTTP/1.1.
  page_source pages = {};
  std::function<void(std::size_t method)> on_begun = [](std::size_t) {};
  std::function<void(const ended_call&)> on_ended = [](const ended_call&) {};
  std::size_t calls = 0;            ///< open
  std::uint64_t received_bytes = 0; ///< of messages, like the next
  std::uint64_t sent_bytes = 0;
  std::span<const rpc_method> methods = service.methods();
};

/// What a session needs of its connection.
class grpc_client {
public:
  virtual ~grpc_client() = default;

  /// Call grpc_session::advance() soon, but not from within this function.
  virtual void wake() = 0;
  virtual std::string address() const = 0;
  /// For credentials::certified_name.
  virtual const blob& certified_name() const = 0;
};

} // namespace troupe::net
