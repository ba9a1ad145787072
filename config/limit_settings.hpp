#pragma once

// Apart from the other settings, because the options of the code that enforces them have the same defaults.

#include <chrono>
#include <cstdint>

namespace troupe::config {

using std::chrono::milliseconds;

/// [limits]: limits of one gateway. Limits that have to be equal on all nodes, such as those of sessions, are
/// constants of the command format (command/limits.hpp).
struct limit_settings {
  std::uint64_t key_bytes = 4u << 10;
  std::uint64_t value_bytes = 8u << 20;
  std::uint64_t command_bytes = 16u << 20;             ///< one encoded transaction
  std::uint64_t http_header_bytes = 16u << 10;         ///< request line and header fields; more is 431
  std::uint64_t http_body_bytes = 24u << 20;           ///< more is 413
  std::uint64_t connections = 16'384;                  ///< HTTP connections open at once
  std::uint64_t requests_in_flight = 16'384;           ///< in one gateway; more is 503
  std::uint64_t requests_in_flight_bytes = 256u << 20; ///< their bodies and answers in memory; more is 503
  std::uint64_t pipelined_requests = 64;               ///< of one connection, unanswered
  milliseconds idle_timeout{60'000};    ///< a connection without a request is closed after this
  milliseconds header_timeout{10'000};  ///< from a request's first byte to the end of its header
  milliseconds body_timeout{60'000};    ///< from there to the end of its body
  milliseconds request_timeout{5'000};  ///< until a parsed request is answered 503 or 504
  std::uint64_t range_items = 1000;     ///< in one page of a range
  std::uint64_t range_bytes = 4u << 20; ///< in one page of a range; one item always fits
  /// Logical bytes of keys, values and vectors, all versions; above it, writes that may grow the state are
  /// refused. 0: a part of the memory (config/memory.hpp).
  std::uint64_t memory_quota_bytes = 0;
  /// Resident bytes of the process, which it stays below by refusing such writes. 0: its share of the memory,
  /// and no limit if that is not known.
  std::uint64_t memory_limit_bytes = 0;

  friend bool operator==(const limit_settings&, const limit_settings&) = default;
};

inline constexpr limit_settings default_limits{};

} // namespace troupe::config
