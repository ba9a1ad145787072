#pragma once

// How long the holder of a lease may rely on it. Pure but for being shared by the holder and the actor that
// renews. All times are those of client/clock.hpp, in milliseconds.

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace troupe::client {

/// The holder counts from the moment at which its last confirmed renewal left, and the cluster from a later
/// one. So nobody else gets what hangs on the lease while left_ms() is not 0, whatever happens to the holder.
class lease_clock {
public:
  lease_clock(std::int64_t ttl_ms, std::int64_t sent_ms) : ttl_ms_(ttl_ms), until_ms_(sent_ms + ttl_ms) {}

  std::int64_t ttl_ms() const { return ttl_ms_; }
  /// 0: the lease is lost, and stays so.
  std::int64_t left_ms(std::int64_t now_ms) const { return std::max<std::int64_t>(0, until_ms_ - now_ms); }
  /// The time until the next renewal: when a third of the lease is over.
  std::int64_t pause_ms(std::int64_t now_ms) const {
    return std::max<std::int64_t>(1, left_ms(now_ms) - ttl_ms_ * 2 / 3);
  }
  /// A renewal that left at `sent_ms` was confirmed. What was lost before does not return.
  void renewed(std::int64_t sent_ms, std::int64_t now_ms) {
    auto until = until_ms_.load();
    while (now_ms < until && until < sent_ms + ttl_ms_ &&
           !until_ms_.compare_exchange_weak(until, sent_ms + ttl_ms_)) {
    }
  }
  /// The lease was revoked, or the cluster does not know it.
  void give_up() { until_ms_ = 0; }

private:
  const std::int64_t ttl_ms_;
  std::atomic<std::int64_t> until_ms_;
};

} // namespace troupe::client
