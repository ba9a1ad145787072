#pragma once

// How many bytes a link may have in flight, so that a heartbeat that is sent behind them is not late. What
// CAF's middleman, the kernel and the routers have taken cannot be overtaken any more.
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

/// All times are in milliseconds, and advance only with time_passed(), which is called with each tick.
class pacing_window {
public:
  /// The smallest window. Sending it takes 26 ms at 10 Mbit/s.
  static constexpr std::size_t bytes_min = std::size_t{32} << 10;

  /// Once the window has reached this size, it keeps at least this size for warm_ms, so that writes with
  /// short pauses between them, or to a busy node, need fewer round trips. Sending it takes 105 ms at 10
  /// Mbit/s, should the network have become that slow.
  static constexpr std::size_t warm_bytes = std::size_t{128} << 10;
  static constexpr std::int64_t warm_ms = 2'000;

  /// Returns the size of the window: how many bytes may be sent and not yet acknowledged.
  std::size_t bytes() const { return std::max(measured(), now_ms_ < warm_until_ms_ ? warm_bytes : 0); }

  /// Records that the other end has just acknowledged so many further bytes, which widens the window.
  void acknowledged(std::size_t bytes) {
    if (recent_.empty() || recent_.back().at_ms != now_ms_) recent_.push_back({now_ms_, 0});
    recent_.back().bytes += bytes;
    recent_bytes_ += bytes;
    if (measured() >= warm_bytes) warm_until_ms_ = now_ms_ + warm_ms;
  }
  /// Records a round trip that began at `began_ms` and ends now. Only the shortest one is kept: the others
  /// include the queue that the window itself has filled.
  void round_trip_ended(std::int64_t began_ms) {
    round_trip_ms_ = std::min(round_trip_ms_.value_or(round_trip_max_ms), now_ms_ - began_ms);
  }
  /// Advances the clock, and forgets acknowledgements older than twice the sum of the round trip and
  /// queue_ms.
  void time_passed(std::int64_t now_ms) {
    now_ms_ = now_ms;
    const auto oldest_ms = now_ms - 2 * (round_trip_ms_.value_or(0) + queue_ms);
    for (; !recent_.empty() && recent_.front().at_ms < oldest_ms; recent_.pop_front())
      recent_bytes_ -= recent_.front().bytes;
  }
  std::int64_t now_ms() const { return now_ms_; }

private:
  /// Returns the window that the recent acknowledgements justify, without the floor of warm_bytes.
  std::size_t measured() const { return bytes_min + recent_bytes_ / 2; }

  /// The queueing delay that the window allows beyond one round trip. It is a little more than the usual
  /// tick, by which a round trip may be measured too short.
  static constexpr std::int64_t queue_ms = 55;
  static constexpr std::int64_t round_trip_max_ms = 1'000; ///< Longer round trips count as this.

  struct sample {
    std::int64_t at_ms;
    std::size_t bytes;
  };
  std::deque<sample> recent_; ///< the acknowledged bytes, oldest first; at most one sample for each tick
  std::size_t recent_bytes_ = 0;
  std::optional<std::int64_t> round_trip_ms_; ///< the shortest so far; none before the first
  std::int64_t now_ms_ = 0;
  std::int64_t warm_until_ms_ = 0;
};

} // namespace troupe
