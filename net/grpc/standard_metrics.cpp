#include "net/grpc/standard_metrics.hpp"

#include <algorithm>
#include <limits>

namespace troupe::net {

namespace {

constexpr auto rpc_code_names = std::to_array<const char*>(
    {"OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound", "AlreadyExists",
     "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted", "OutOfRange", "Unimplemented",
     "Internal", "Unavailable", "DataLoss", "Unauthenticated"});

prometheus::ClientMetric series_of(const rpc_method& method) {
  const auto slash = method.path.rfind('/');
  const char* type = method.server_streams ? "server_stream" : "unary";
  if (method.client_streams) type = method.server_streams ? "bidi_stream" : "client_stream";
  prometheus::ClientMetric series;
  series.label = {{"grpc_method", std::string{method.path.substr(slash + 1)}},
                  {"grpc_service", std::string{method.path.substr(1, slash - 1)}},
                  {"grpc_type", type}};
  return series;
}

} // namespace

void grpc_standard_metrics::begun(std::size_t method) {
  if (method < counts_.size()) ++counts_[method].begun;
}

void grpc_standard_metrics::ended(const ended_call& call) {
  if (call.method >= counts_.size()) return;
  auto& counts = counts_[call.method];
  const auto seconds = std::chrono::duration<double>(call.took).count();
  ++counts.ended[static_cast<std::size_t>(call.code)];
  const auto bucket = std::lower_bound(bounds_s.begin(), bounds_s.end(), seconds) - bounds_s.begin();
  ++counts.durations[static_cast<std::size_t>(bucket)];
  counts.seconds += seconds;
}

prometheus::ClientMetric::Histogram grpc_standard_metrics::histogram_of(const method_counts& counts) {
  prometheus::ClientMetric::Histogram out;
  for (std::size_t i = 0; i < counts.durations.size(); ++i) {
    out.sample_count += counts.durations[i];
    out.bucket.push_back(
        {out.sample_count, i < bounds_s.size() ? bounds_s[i] : std::numeric_limits<double>::infinity()});
  }
  out.sample_sum = counts.seconds;
  return out;
}

void grpc_standard_metrics::add_to(std::vector<prometheus::MetricFamily>& families) const {
  using prometheus::MetricType;
  prometheus::MetricFamily started{
      "grpc_server_started_total", "gRPC calls and streams that have begun", MetricType::Counter, {}};
  prometheus::MetricFamily handled{"grpc_server_handled_total",
                                   "gRPC calls and streams that have ended, by status",
                                   MetricType::Counter,
                                   {}};
  prometheus::MetricFamily durations{"grpc_server_handling_seconds",
                                     "Duration of gRPC calls, without streams, Lock and Campaign",
                                     MetricType::Histogram,
                                     {}};
  for (std::size_t i = 0; i < methods_.size(); ++i) {
    const auto series = series_of(methods_[i]);
    const auto& counts = counts_[i];
    started.metric.emplace_back(series).counter.value = static_cast<double>(counts.begun);
    for (std::size_t code = 0; code < codes; ++code) {
      if (code != 0 && counts.ended[code] == 0) continue;
      auto& ended = handled.metric.emplace_back(series);
      ended.label.insert(ended.label.begin(), {"grpc_code", rpc_code_names[code]});
      ended.counter.value = static_cast<double>(counts.ended[code]);
    }
    if (!takes_any_time(methods_[i])) durations.metric.emplace_back(series).histogram = histogram_of(counts);
  }
  families.insert(families.end(), {std::move(started), std::move(handled), std::move(durations)});
}

} // namespace troupe::net
