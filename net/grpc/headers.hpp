#pragma once

// The header fields of gRPC over HTTP/2 (doc/PROTOCOL-HTTP2.md of gRPC).

#include "net/grpc/call.hpp"

#include <optional>

namespace troupe::net {

/// Converts a value of grpc-timeout, such as "100m", to milliseconds, rounded up to at least 1. Returns 0,
/// which means no time-out, if the result does not fit in 32 bits. Returns nothing if the text is malformed.
std::optional<std::uint32_t> parse_grpc_timeout(std::string_view text);

/// The most bytes of a status message that are sent, counted before percent-encoding. Clients refuse long
/// trailers, and the status would be lost with them.
inline constexpr std::size_t grpc_message_bytes_max = 2'000;
/// Returns a status message as the value of grpc-message: cut to grpc_message_bytes_max at the boundary of a
/// UTF-8 character, and percent-encoded.
std::string encode_grpc_message(std::string_view text);

/// What the header fields of a request say.
struct grpc_request_head {
  rpc_metadata metadata;
  std::size_t method = 0;   ///< as ended_call::method
  std::string unknown_path; ///< the first 1 KiB of the path, if it names no method
  std::size_t bytes = 0;    ///< of all fields, as SETTINGS_MAX_HEADER_LIST_SIZE counts them
  bool is_post = false;
  bool is_get = false;
  bool is_head = false;
  bool is_grpc = false;     ///< by its content type
  bool bad_timeout = false; ///< grpc-timeout is malformed
  bool inflatable = false;  ///< grpc-encoding is gzip or deflate

  /// Records one header field, and ignores those that it does not know; `name` must be in lower case. The
  /// path is looked up in `methods`. The field `token` takes precedence over `authorization`; either holds a
  /// token, with or without "Bearer ". Updating `bytes` is left to the caller.
  void add(std::string_view name, std::string_view value, std::span<const rpc_method> methods);
};

} // namespace troupe::net
