#include "net/frontend/request_metrics.hpp"

#include "net/frontend/registered.hpp"

#include <prometheus/histogram.h>

namespace troupe::net {

request_metrics::request_metrics(prometheus::Registry& registry, protocol_labels labels)
    : labels_(std::move(labels)),
      all_seconds_(
          prometheus::BuildHistogram()
              .Name(labels_.prefix + "_request_duration_seconds")
              .Help(labels_.protocol +
                    " requests, from their last byte to the response being ready, by route and method")
              .Register(registry)) {
  const auto& prefix = labels_.prefix;
  const auto& protocol = labels_.protocol;
  auto& requests = prometheus::BuildCounter()
                       .Name(prefix + "_requests_total")
                       .Help(protocol + " requests served, by route and status class")
                       .Register(registry);
  for (const auto& route : labels_.routes) {
    seconds_.emplace_back(labels_.methods.size());
    auto& by_code = requests_.emplace_back();
    for (const auto& code : labels_.codes)
      by_code.push_back(&requests.Add({{"route", route}, {"code", code}}));
  }
  connections_ = &gauge(registry, prefix + "_connections", protocol + " connections that are open");
  accepted_ = &counter(registry, prefix + "_connections_total", protocol + " connections accepted");
  refused_ = &counter(registry, prefix + "_connections_refused_total",
                      protocol + " connections refused at the connection limit");
  timed_out_ = &counter(registry, prefix + "_connections_timed_out_total",
                        protocol + " connections closed because they were slow or idle");
  handshakes_failed_ =
      &counter(registry, prefix + "_tls_handshakes_failed_total",
               protocol + " connections that did not use TLS on a TLS port, or whose handshake failed");
}

prometheus::Histogram& request_metrics::seconds(std::size_t route, std::size_t method) {
  auto*& found = seconds_[route][method];
  if (!found)
    found = &all_seconds_.Add({{"route", labels_.routes[route]}, {"method", labels_.methods[method]}},
                              prometheus::Histogram::BucketBoundaries{0.0001, 0.00025, 0.0005, 0.001, 0.0025,
                                                                      0.005, 0.01, 0.025, 0.05, 0.1, 0.25,
                                                                      0.5, 1, 5});
  return *found;
}

void request_metrics::count(std::size_t route, std::size_t method, std::size_t code,
                            std::chrono::nanoseconds took) {
  requests_[route][code]->Increment();
  seconds(route, method).Observe(std::chrono::duration<double>(took).count());
}

void request_metrics::show(const listener_counters& port) {
  connections_->Set(static_cast<double>(port.connections));
  raise_to(*accepted_, static_cast<double>(port.accepted));
  raise_to(*refused_, static_cast<double>(port.refused));
  raise_to(*timed_out_, static_cast<double>(port.timed_out));
  raise_to(*handshakes_failed_, static_cast<double>(port.handshakes_failed));
}

} // namespace troupe::net
