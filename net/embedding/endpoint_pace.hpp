#pragma once

// When an embedding endpoint may be asked, and for how much at once.

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace troupe::net {

/// The time before which the endpoint wants no request (Retry-After). Thread-safe: a limit applies to all
/// connections of a node. Times are milliseconds of a steady clock.
class endpoint_hold {
public:
  std::int64_t until_ms() const { return until_ms_; }
  void extend(std::int64_t until_ms) {
    auto seen = until_ms_.load();
    while (seen < until_ms && !until_ms_.compare_exchange_weak(seen, until_ms)) {
    }
  }

private:
  std::atomic<std::int64_t> until_ms_ = 0;
};

/// The most inputs of a request. Fewer than configured for an endpoint that is too slow for so many, or whose
/// rate limit never admits so many: it would otherwise get the same request for ever.
class request_size {
public:
  /// Rate limits are mostly counted by the minute.
  static constexpr std::int64_t limited_ms_max = 120'000;
  static constexpr unsigned quick_answers_to_grow = 8;

  explicit request_size(std::size_t most) : most_(most), inputs_(most) {}

  std::size_t inputs() const { return inputs_; }

  void too_large(std::size_t inputs) {
    inputs_ = std::clamp<std::size_t>(inputs / 2, 1, inputs_);
    quick_answers_ = 0;
  }
  void limited(std::size_t inputs, std::int64_t now_ms) {
    if (!limited_since_ms_) limited_since_ms_ = now_ms;
    if (now_ms - *limited_since_ms_ < limited_ms_max) return;
    limited_since_ms_ = now_ms;
    too_large(inputs);
  }
  /// `quickly`: twice as many inputs would have been answered in time.
  void answered(std::size_t inputs, bool quickly) {
    limited_since_ms_.reset();
    if (inputs < inputs_) return;
    quick_answers_ = quickly ? quick_answers_ + 1 : 0;
    if (quick_answers_ < quick_answers_to_grow) return;
    quick_answers_ = 0;
    inputs_ = std::min(2 * inputs_, most_);
  }

private:
  std::size_t most_;
  std::size_t inputs_;
  unsigned quick_answers_ = 0;
  std::optional<std::int64_t> limited_since_ms_;
};

} // namespace troupe::net
