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

/// Removes RST_STREAM frames from what a client sends after its preface, if their stream id is odd and above
/// all that it has opened. Those that exceed the rate of resets in grpc_limits are left in, so that nghttp2
/// closes the connection.
class idle_reset_filter {
public:
  using clock = std::chrono::steady_clock;

  /// Filters the next bytes from the client: calls `deliver` with those that remain, in their order, perhaps
  /// several times and with empty views. An incomplete frame header is held back until its rest arrives.
  void pass(std::string_view bytes, clock::time_point now,
            const std::function<void(std::string_view)>& deliver);

private:
  /// Reads the complete frame header in `header_`, and decides whether the frame is dropped.
  void begin_frame(clock::time_point now);

  std::string header_;              ///< what has arrived of the next frame header
  std::size_t payload_left_ = 0;    ///< bytes of the current frame that are still to come
  bool dropping_ = false;           ///< the current frame is removed
  std::uint32_t newest_stream_ = 0; ///< the highest stream id in a HEADERS frame so far
  /// The state of the rate limit. Each dropped frame moves it on by 1 / resets_rate seconds, and no frame is
  /// dropped while it is a whole burst ahead of the clock.
  clock::time_point paid_until_;
};

} // namespace troupe::net
