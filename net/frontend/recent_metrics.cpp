#include "net/frontend/recent_metrics.hpp"

#include "formats/json/writer.hpp"

#include <prometheus/metric_family.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string_view>
#include <utility>

namespace troupe::net {

namespace {

using duration_buckets = std::map<double, std::uint64_t>;

/// Watches, streams and locks wait on purpose, and the others come from probes and from the page that shows
/// the samples.
bool is_plotted(const prometheus::ClientMetric& metric) {
  constexpr std::array<std::string_view, 6> left_out{"watch",  "import",  "cluster",
                                                     "health", "metrics", "docs"};
  return std::ranges::none_of(metric.label, [&](const auto& label) {
    if (label.name == "method") return label.value == "waiting";
    return label.name == "route" && std::ranges::count(left_out, label.value) != 0;
  });
}

void add_buckets(duration_buckets& sum, const prometheus::MetricFamily& family) {
  for (const auto& metric : family.metric)
    if (is_plotted(metric))
      for (const auto& bucket : metric.histogram.bucket)
        sum[bucket.upper_bound] += bucket.cumulative_count;
}

duration_buckets buckets_since(duration_buckets now, const duration_buckets& before) {
  for (const auto& [bound, count] : before)
    now[bound] -= std::min(now[bound], count);
  return now;
}

double durations_in(const duration_buckets& all) {
  return all.empty() ? 0 : static_cast<double>(all.rbegin()->second);
}

double to_thousandths(double number) {
  return std::round(number * 1'000) / 1'000;
}

/// Interpolates within a bucket, as histogram_quantile() of Prometheus does.
double quantile_ms(const duration_buckets& all, double share) {
  const auto rank = share * durations_in(all);
  if (rank == 0) return std::numeric_limits<double>::quiet_NaN();
  double seconds = 0;
  double below = 0;
  for (const auto& [bound, cumulative] : all) {
    const auto count = static_cast<double>(cumulative);
    if (std::isinf(bound)) break;
    if (count >= rank) {
      seconds += (bound - seconds) * (rank - below) / (count - below);
      break;
    }
    seconds = bound;
    below = count;
  }
  return to_thousandths(seconds * 1'000);
}

} // namespace

recent_metrics::totals recent_metrics::totals_of(const std::vector<prometheus::MetricFamily>& metrics) {
  totals sum;
  for (const auto& family : metrics) {
    if (family.name.ends_with("_request_duration_seconds")) add_buckets(sum.requests, family);
    if (family.name == "troupe_log_sync_duration_seconds") add_buckets(sum.syncs, family);
    if (family.name == "troupe_raft_leader_changes_total" && !family.metric.empty())
      sum.leader_changes = family.metric.front().counter.value;
  }
  return sum;
}

void recent_metrics::add(const std::vector<prometheus::MetricFamily>& metrics, std::int64_t wall_ms,
                         std::chrono::duration<double> elapsed) {
  const auto before = std::exchange(last_, totals_of(metrics));
  if (!std::exchange(begun_, true)) return;
  // Readers go on by time, so it must ascend even if the clock was set back.
  while (!samples_.empty() && samples_.back().time_ms >= wall_ms)
    samples_.pop_back();
  if (samples_.size() == samples_max) samples_.pop_front();
  const auto requests = buckets_since(last_.requests, before.requests);
  const auto syncs = buckets_since(last_.syncs, before.syncs);
  samples_.push_back({wall_ms, to_thousandths(durations_in(requests) / elapsed.count()),
                      quantile_ms(requests, 0.5), quantile_ms(requests, 0.99), quantile_ms(syncs, 0.5),
                      quantile_ms(syncs, 0.99), last_.leader_changes - before.leader_changes});
}

std::string recent_metrics::document(std::int64_t after_ms) const {
  return json_object([&](json_writer& out) {
    out.add("interval_ms", std::chrono::milliseconds{interval}.count());
    out.member("samples").array([&] {
      for (const auto& one : samples_) {
        if (one.time_ms <= after_ms) continue;
        out.object([&] {
          out.add("time_ms", one.time_ms).add("requests_per_second", one.requests_per_second);
          out.add("request_p50_ms", one.request_p50).add("request_p99_ms", one.request_p99);
          out.add("sync_p50_ms", one.sync_p50).add("sync_p99_ms", one.sync_p99);
          out.add("leader_changes", static_cast<std::uint64_t>(one.leader_changes));
        });
      }
    });
  });
}

} // namespace troupe::net
