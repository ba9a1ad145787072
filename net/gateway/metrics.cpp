#include "net/gateway/metrics.hpp"

#include "net/api/routes.hpp"
#include "net/gateway/registered.hpp"

#include <prometheus/histogram.h>
#include <prometheus/text_serializer.h>

#include <algorithm>

namespace troupe::net {

namespace {

const prometheus::Histogram::BucketBoundaries request_seconds{
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5};

} // namespace

http_metrics::http_metrics(std::shared_ptr<prometheus::Registry> registry)
    : registry_(std::move(registry)),
      all_seconds_(
          prometheus::BuildHistogram()
              .Name("troupe_http_request_duration_seconds")
              .Help("From the last byte of an HTTP request to its response being ready, by route and method")
              .Register(*registry_)) {
  auto& requests = prometheus::BuildCounter()
                       .Name("troupe_http_requests_total")
                       .Help("HTTP requests answered, by route and class of status")
                       .Register(*registry_);
  for (std::size_t i = 0; i < route_families; ++i)
    for (std::size_t status = 0; status < requests_[i].size(); ++status)
      requests_[i][status] = &requests.Add({{"route", std::string{to_string(static_cast<route_family>(i))}},
                                            {"code", std::to_string(status + 1) + "xx"}});
  for (auto* table : routes())
    for (auto& route : *table)
      seconds(route.family, route.method);
  connections_ = &gauge(*registry_, "troupe_http_connections", "HTTP connections that are open");
  memory_ = &gauge(*registry_, "troupe_http_memory_bytes",
                   "Request bodies and unwritten answers in memory, against requests_in_flight_bytes");
  in_flight_ = &gauge(*registry_, "troupe_http_in_flight", "HTTP requests without an answer so far");
  watch_streams_ = &gauge(*registry_, "troupe_http_watch_streams",
                          "Streams of GET /v1/watch without `wait` that are open");
  watch_events_ = &counter(*registry_, "troupe_http_watch_events_total",
                           "Events sent on these streams, one for each revision");
  accepted_ = &counter(*registry_, "troupe_http_connections_total", "HTTP connections accepted");
  refused_ =
      &counter(*registry_, "troupe_http_connections_refused_total", "HTTP connections beyond the limit");
  bad_ = &counter(*registry_, "troupe_http_bad_requests_total",
                  "HTTP requests that could not be parsed or broke a limit of the server");
  overloaded_ = &counter(*registry_, "troupe_http_requests_overloaded_total",
                         "HTTP requests refused because too many were in flight");
  timed_out_ = &counter(*registry_, "troupe_http_connections_timed_out_total",
                        "HTTP connections cut because they were slow or idle");
  handshakes_failed_ =
      &counter(*registry_, "troupe_http_tls_handshakes_failed_total",
               "Connections to an HTTPS port without TLS, or whose handshake one side refused");
}

/// Made when it is first needed: few routes take all methods.
prometheus::Histogram& http_metrics::seconds(route_family family, http_method method) {
  if (method == http_method::head) method = http_method::get; // whose routes serve it
  auto*& found = seconds_[static_cast<std::size_t>(family)][static_cast<std::size_t>(method)];
  if (!found)
    found = &all_seconds_.Add(
        {{"route", std::string{to_string(family)}}, {"method", std::string{to_string(method)}}},
        request_seconds);
  return *found;
}

void http_metrics::count(route_family family, http_method method, unsigned status,
                         std::chrono::nanoseconds took) {
  requests_[static_cast<std::size_t>(family)][std::clamp(status / 100, 1u, 5u) - 1]->Increment();
  seconds(family, method).Observe(std::chrono::duration<double>(took).count());
}

std::string http_metrics::text(const server_counters& server, std::uint64_t watch_events) {
  connections_->Set(static_cast<double>(server.connections));
  memory_->Set(static_cast<double>(server.memory_bytes));
  in_flight_->Set(static_cast<double>(server.in_flight));
  watch_streams_->Set(static_cast<double>(server.streams));
  raise_to(*watch_events_, static_cast<double>(watch_events));
  raise_to(*accepted_, static_cast<double>(server.accepted));
  raise_to(*refused_, static_cast<double>(server.refused));
  raise_to(*bad_, static_cast<double>(server.bad));
  raise_to(*overloaded_, static_cast<double>(server.overloaded));
  raise_to(*timed_out_, static_cast<double>(server.timed_out));
  raise_to(*handshakes_failed_, static_cast<double>(server.handshakes_failed));
  return prometheus::TextSerializer{}.Serialize(registry_->Collect());
}

} // namespace troupe::net
