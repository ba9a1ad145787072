#pragma once

// The metrics of the HTTP interface. Counters are not looked up for each request, so that counting one costs
// two atomic additions and a search among a dozen bucket bounds. For the gateway's thread only.

#include "net/api/route_family.hpp"
#include "net/http/server.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

namespace prometheus {
class Counter;
class Gauge;
class Histogram;
class Registry;
template <class T>
class Family;
} // namespace prometheus

namespace troupe::net {

class http_metrics {
public:
  explicit http_metrics(std::shared_ptr<prometheus::Registry> registry);

  void count(route_family family, http_method method, unsigned status, std::chrono::nanoseconds took);
  /// All metrics of the registry, including those of other parts of the node, in the Prometheus text format.
  std::string text(const server_counters& server, std::uint64_t watch_events);

private:
  prometheus::Histogram& seconds(route_family family, http_method method);

  std::shared_ptr<prometheus::Registry> registry_;
  prometheus::Family<prometheus::Histogram>& all_seconds_;
  /// By route family and class of status, 1xx to 5xx.
  std::array<std::array<prometheus::Counter*, 5>, route_families> requests_;
  /// By route family and method; null until there is such a request.
  std::array<std::array<prometheus::Histogram*, http_methods>, route_families> seconds_{};
  prometheus::Gauge* connections_;
  prometheus::Gauge* in_flight_;
  prometheus::Gauge* memory_;
  prometheus::Gauge* watch_streams_;
  prometheus::Counter* watch_events_;
  prometheus::Counter* accepted_;
  prometheus::Counter* refused_;
  prometheus::Counter* bad_;
  prometheus::Counter* overloaded_;
  prometheus::Counter* timed_out_;
  prometheus::Counter* handshakes_failed_;
};

} // namespace troupe::net
