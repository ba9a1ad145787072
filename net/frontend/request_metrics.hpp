#pragma once

// The metrics that every protocol has. They are not looked up for each request, so that counting one costs
// two atomic additions and a search among a dozen bucket bounds. For the thread of the event loop.

#include "net/transport/listener.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace prometheus {
class Counter;
class Gauge;
class Histogram;
class Registry;
template <class T>
class Family;
} // namespace prometheus

namespace troupe::net {

struct protocol_labels {
  std::string protocol; ///< for help texts: "HTTP"
  std::string prefix;   ///< of the names: "troupe_http"
  /// The values of the labels `route`, `method` and `code`. The functions of request_metrics take indexes
  /// into these three lists.
  std::vector<std::string> routes;
  std::vector<std::string> methods;
  std::vector<std::string> codes;
};

class request_metrics {
public:
  /// Registers the metrics of a protocol, with a counter for each route and code. `registry` must outlive
  /// this object.
  request_metrics(prometheus::Registry& registry, protocol_labels labels);

  /// Creates the duration histogram of this route and method, so that it is exported before the first
  /// request. Others are created at their first request, because few routes take all methods.
  void expect(std::size_t route, std::size_t method) { seconds(route, method); }
  /// Counts an answered request by route and code, and records its duration by route and method.
  void count(std::size_t route, std::size_t method, std::size_t code, std::chrono::nanoseconds took);
  /// Copies the listener's counts of connections into the metrics. Call it in protocol::update_metrics().
  void show(const listener_counters& port);

private:
  /// Returns the duration histogram of this route and method, and creates it at its first use.
  prometheus::Histogram& seconds(std::size_t route, std::size_t method);

  protocol_labels labels_;
  prometheus::Family<prometheus::Histogram>& all_seconds_;
  std::vector<std::vector<prometheus::Counter*>> requests_;  ///< by route and code
  std::vector<std::vector<prometheus::Histogram*>> seconds_; ///< by route and method; null until needed
  prometheus::Gauge* connections_;
  prometheus::Counter* accepted_;
  prometheus::Counter* refused_;
  prometheus::Counter* timed_out_;
  prometheus::Counter* handshakes_failed_;
};

} // namespace troupe::net
