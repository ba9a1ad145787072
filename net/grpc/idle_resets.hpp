#pragma once

// gRPC's C library sends RST_STREAM for a call that is cancelled before its HEADERS have left. By RFC 9113
// that is an error of the connection, and nghttp2 would close it with all other calls. etcd ignores such a
// frame.

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace troupe::net {

/// Takes these frames out of what a client sends after its preface, at the rate that grpc_limits has for
/// resets.
class idle_reset_filter {
public:
  using clock = std::chrono::steady_clock;

  /// Calls `deliver` with the other bytes, in their order. A part of a frame's header waits for the rest.
  void pass(std::string_view bytes, clock::time_point now,
            const std::function<void(std::string_view)>& deliver);

private:
  /// For a complete header_.
  void begin_frame(clock::time_point now);

  std::string header_;
  std::size_t payload_left_ = 0;
  bool dropping_ = false;
  std::uint32_t newest_stream_ = 0;
  clock::time_point paid_until_; ///< each dropped frame moves it on by its share of a second
};

} // namespace troupe::net
