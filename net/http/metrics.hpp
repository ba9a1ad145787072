#pragma once

// The metrics of the HTTP interface: those of every protocol, and its own. For the thread of the event loop.

#include "net/frontend/request_metrics.hpp"
#include "net/http/route_family.hpp"
#include "net/http/server.hpp"

namespace troupe::net {

/// For the log of slow requests. Health probes are never slow: they wait for a leader, and the log says
/// already that there is none. Nor are watches, which wait for a change, and imports.
constexpr bool may_be_slow(route_family family) {
  return family != route_family::health && family != route_family::watch && family != route_family::imports;
}

class http_metrics {
public:
  explicit http_metrics(prometheus::Registry& registry);

  void count(route_family family, http_method method, unsigned status, std::chrono::nanoseconds took);
  /// Shows the series of a route before its first request.
  void expect(route_family family, http_method method) {
    common_.expect(static_cast<std::size_t>(family), static_cast<std::size_t>(method));
  }
  void count_watch_events(std::uint64_t events) { sent_events_ += events; }
  void show(const server_counters& server);

private:
  request_metrics common_;
  prometheus::Gauge* in_flight_;
  prometheus::Gauge* memory_;
  prometheus::Gauge* watch_streams_;
  prometheus::Counter* watch_events_;
  prometheus::Counter* bad_;
  prometheus::Counter* overloaded_;
  std::uint64_t sent_events_ = 0;
};

} // namespace troupe::net
