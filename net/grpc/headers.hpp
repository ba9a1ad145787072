#pragma once

// The header fields of gRPC over HTTP/2 (doc/PROTOCOL-HTTP2.md of gRPC).

#include "net/grpc/call.hpp"

#include <optional>

namespace troupe::net {

/// "100m" in milliseconds, rounded up to at least 1; 0 if it is too long to matter. None: malformed.
std::optional<std::uint32_t> parse_grpc_timeout(std::string_view text);

/// Clients refuse long trailers, and the status would be lost with them.
inline constexpr std::size_t grpc_message_bytes_max = 2'000;
/// The value of grpc-message: cut at a character's boundary, and percent-encoded.
std::string encode_grpc_message(std::string_view text);

/// What the header fields of a request say.
struct grpc_request_head {
  rpc_metadata metadata;
  std::size_t method = 0; ///< as ended_call::method
  std::string unknown_path; ///< at most 1 KiB of it
  std::size_t bytes = 0; ///< as SETTINGS_MAX_HEADER_LIST_SIZE counts them
  bool is_post = false;
  bool is_get = false;
  bool is_head = false;
  bool is_grpc = false; ///< by its content type
  bool bad_timeout = false;
  bool inflatable = false; ///< grpc-encoding is gzip or deflate

  void add(std::string_view name, std::string_view value, std::span<const rpc_method> methods);
};

} // namespace troupe::net
