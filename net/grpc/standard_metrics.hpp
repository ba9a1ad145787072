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
  explicit grpc_standard_metrics(std::span<const rpc_method> methods)
      : methods_(methods), counts_(methods.size()) {}

  /// Both ignore calls of unknown methods.
  void begun(std::size_t method);
  void ended(const ended_call& call);

  void add_to(std::vector<prometheus::MetricFamily>& families) const;

private:
  static constexpr std::array bounds_s{0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0};
  static constexpr std::size_t codes = static_cast<std::size_t>(rpc_code::unauthenticated) + 1;

  struct method_counts {
    std::uint64_t begun = 0;
    std::array<std::uint64_t, codes> ended{};
    std::array<std::uint64_t, bounds_s.size() + 1> durations{};
    double seconds = 0;
  };
  static prometheus::ClientMetric::Histogram histogram_of(const method_counts& counts);

  std::span<const rpc_method> methods_;
  std::vector<method_counts> counts_;
};

} // namespace troupe::net
