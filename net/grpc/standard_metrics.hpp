#pragma once

// The series grpc_server_* that servers of gRPC commonly have, and that published dashboards ask for.

#include "net/grpc/context.hpp"

#include <prometheus/metric_family.h>

#include <array>
#include <vector>

namespace troupe::net {

/// Counts in plain numbers, and makes the series only when they are read. For the thread of the event loop.
class grpc_standard_metrics {
public:
  /// The methods are not copied, and must outlive this object.
  explicit grpc_standard_metrics(std::span<const rpc_method> methods)
      : methods_(methods), counts_(methods.size()) {}

  /// Counts a call that has begun. `method` is an index into `methods`; calls of unknown methods are ignored.
  void begun(std::size_t method);
  /// Counts the status and the duration of a call. Calls of unknown methods are ignored.
  void ended(const ended_call& call);

  /// Appends grpc_server_started_total, grpc_server_handled_total and grpc_server_handling_seconds. A status
  /// other than OK gets its series when it first occurs. Streams and calls that may wait have no durations.
  void add_to(std::vector<prometheus::MetricFamily>& families) const;

private:
  /// The upper bounds of the histogram's buckets, in seconds.
  static constexpr std::array bounds_s{0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0};
  static constexpr std::size_t codes = static_cast<std::size_t>(rpc_code::unauthenticated) + 1;

  struct method_counts {
    std::uint64_t begun = 0;
    std::array<std::uint64_t, codes> ended{};                   ///< by rpc_code
    std::array<std::uint64_t, bounds_s.size() + 1> durations{}; ///< calls in each bucket, not cumulative
    double seconds = 0;                                         ///< the sum of all durations
  };
  static prometheus::ClientMetric::Histogram histogram_of(const method_counts& counts);

  std::span<const rpc_method> methods_;
  std::vector<method_counts> counts_;
};

} // namespace troupe::net
