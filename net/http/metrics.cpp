#include "net/http/metrics.hpp"

#include "net/frontend/registered.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

protocol_labels http_labels() {
  protocol_labels labels{"HTTP", "troupe_http", {}, {}, {"1xx", "2xx", "3xx", "4xx", "5xx"}};
  for (std::size_t i = 0; i < route_families; ++i)
    labels.routes.emplace_back(to_string(static_cast<route_family>(i)));
  for (std::size_t i = 0; i < http_methods; ++i)
    labels.methods.emplace_back(to_string(static_cast<http_method>(i)));
  return labels;
}

} // namespace

http_metrics::http_metrics(prometheus::Registry& registry) : common_(registry, http_labels()) {
  memory_ =
      &gauge(registry, "troupe_http_memory_bytes",
             "Bytes of request bodies and unsent responses in memory, limited by requests_in_flight_bytes");
  in_flight_ = &gauge(registry, "troupe_http_in_flight", "HTTP requests in flight");
  watch_streams_ =
      &gauge(registry, "troupe_http_watch_streams", "Open watch streams (GET /v1/watch without `wait`)");
  watch_events_ = &counter(registry, "troupe_http_watch_events_total",
                           "Events sent on watch streams, one for each revision");
  bad_ = &counter(registry, "troupe_http_bad_requests_total",
                  "HTTP requests that could not be parsed or broke a limit of the server");
  overloaded_ = &counter(registry, "troupe_http_requests_overloaded_total",
                         "HTTP requests refused because too many were in flight");
}

void http_metrics::count(route_family family, http_method method, unsigned status,
                         std::chrono::nanoseconds took) {
  if (method == http_method::head) method = http_method::get; // whose routes serve it
  common_.count(static_cast<std::size_t>(family), static_cast<std::size_t>(method),
                std::clamp(status / 100, 1u, 5u) - 1, took);
}

void http_metrics::show(const server_counters& server) {
  common_.show(server);
  memory_->Set(static_cast<double>(server.memory_bytes));
  in_flight_->Set(static_cast<double>(server.in_flight));
  watch_streams_->Set(static_cast<double>(server.streams));
  raise_to(*watch_events_, static_cast<double>(sent_events_));
  raise_to(*bad_, static_cast<double>(server.bad));
  raise_to(*overloaded_, static_cast<double>(server.overloaded));
}

} // namespace troupe::net
