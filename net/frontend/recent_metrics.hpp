#pragma once

// The last hour of a few metrics of this node, for those who have no Prometheus. Samples are differences
// between readings of the registry, so requests pay nothing for them. Not thread-safe.

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

namespace prometheus {
struct MetricFamily;
}

namespace troupe::net {

class recent_metrics {
public:
  static constexpr std::chrono::seconds interval{5};
  static constexpr std::size_t samples_max = std::chrono::hours{1} / interval;

  /// Call about once in each interval; the first call only sets the base. `wall_ms`: since 1970. `elapsed`:
  /// since the last call, on a steady clock.
  void add(const std::vector<prometheus::MetricFamily>& metrics, std::int64_t wall_ms,
           std::chrono::duration<double> elapsed);
  /// JSON, with the samples whose time is later than `after_ms`.
  std::string document(std::int64_t after_ms) const;

private:
  /// By upper bound in seconds: how many durations were at most as long.
  using buckets = std::map<double, std::uint64_t>;

  struct totals {
    buckets requests;
    buckets syncs;
    double leader_changes = 0;
  };

  /// Durations are in milliseconds, and NaN if there was none.
  struct sample {
    std::int64_t time_ms;
    double requests_per_second;
    double request_p50;
    double request_p99;
    double sync_p50;
    double sync_p99;
    double leader_changes;
  };

  static totals totals_of(const std::vector<prometheus::MetricFamily>& metrics);

  bool begun_ = false;
  totals last_;
  std::deque<sample> samples_;
};

} // namespace troupe::net
