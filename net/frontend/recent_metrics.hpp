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

  /// Appends a sample of what has happened since the last call, given all metrics of the registry. Call it
  /// about once in each interval; the first call only sets the baseline. `wall_ms` is the Unix time, and
  /// `elapsed` the time since the last call on a steady clock. Drops the oldest sample beyond samples_max,
  /// and those at or after `wall_ms` if the clock was set back.
  void add(const std::vector<prometheus::MetricFamily>& metrics, std::int64_t wall_ms,
           std::chrono::duration<double> elapsed);
  /// Returns a JSON document with the samples whose Unix time is later than `after_ms`, oldest first.
  std::string document(std::int64_t after_ms) const;

private:
  /// A cumulative histogram: for each upper bound in seconds, how many durations were at most as long.
  using buckets = std::map<double, std::uint64_t>;

  /// One reading of the registry, with counts since the process started.
  struct totals {
    buckets requests;
    buckets syncs; ///< of the log to disk
    double leader_changes = 0;
  };

  /// What happened in one interval. Percentiles are in milliseconds, and NaN if nothing was measured.
  struct sample {
    std::int64_t time_ms;
    double requests_per_second;
    double request_p50;
    double request_p99;
    double sync_p50;
    double sync_p99;
    double leader_changes;
  };

  /// Sums the histograms of all protocols and routes. Leaves out requests that wait on purpose, such as
  /// watches and imports, and those of probes and monitoring.
  static totals totals_of(const std::vector<prometheus::MetricFamily>& metrics);

  bool begun_ = false;
  totals last_;
  std::deque<sample> samples_;
};

} // namespace troupe::net
