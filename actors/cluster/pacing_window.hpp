#pragma once

// How many bytes a link may have in flight, so that a heartbeat that is sent behind them is not late. What
// the middleman, the kernel and the routers have taken cannot be overtaken any more.
//
// The window is bytes_min plus what the other end takes in one round trip and about 60 ms, at the rate of the
// last moments. While the network is not the limit it grows by half with each round trip. After a pause it is
// small again, because the network may have changed.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

namespace troupe {

/// Times are those of ticks, in milliseconds.
class pacing_window {
public:
  /// 26 ms at 10 Mbit/s.
  static constexpr std::size_t bytes_min = std::size_t{32} << 10;

  /// The least for warm_ms after the window was that large, so that writes with short pauses between them, or
  /// to a busy node, need fewer round trips. 105 ms at 10 Mbit/s, should the network have become that slow.
  static constexpr std::size_t warm_bytes = std::size_t{128} << 10;
  static constexpr std::int64_t warm_ms = 2'000;

  std::size_t bytes() const { return std::max(measured(), now_ms_ < warm_until_ms_ ? warm_bytes : 0); }

  void acknowledged(std::size_t bytes) {
    if (recent_.empty() || recent_.back().at_ms != now_ms_) recent_.push_back({now_ms_, 0});
    recent_.back().bytes += bytes;
    recent_bytes_ += bytes;
    if (measured() >= warm_bytes) warm_until_ms_ = now_ms_ + warm_ms;
  }
  /// Only the shortest round trip counts: the others include the queue that the window itself has filled.
  void round_trip_ended(std::int64_t began_ms) {
    round_trip_ms_ = std::min(round_trip_ms_.value_or(round_trip_max_ms), now_ms_ - began_ms);
  }
  void time_passed(std::int64_t now_ms) {
    now_ms_ = now_ms;
    const auto oldest_ms = now_ms - 2 * (round_trip_ms_.value_or(0) + queue_ms);
    for (; !recent_.empty() && recent_.front().at_ms < oldest_ms; recent_.pop_front())
      recent_bytes_ -= recent_.front().bytes;
  }
  std::int64_t now_ms() const { return now_ms_; }

private:
  std::size_t measured() const { return bytes_min + recent_bytes_ / 2; }

  /// A little more than the usual tick, by which a round trip may be measured too short.
  static constexpr std::int64_t queue_ms = 55;
  static constexpr std::int64_t round_trip_max_ms = 1'000;

  struct sample {
    std::int64_t at_ms;
    std::size_t bytes;
  };
  std::deque<sample> recent_; ///< at most one for each tick
  std::size_t recent_bytes_ = 0;
  std::optional<std::int64_t> round_trip_ms_;
  std::int64_t now_ms_ = 0;
  std::int64_t warm_until_ms_ = 0;
};

} // namespace troupe
