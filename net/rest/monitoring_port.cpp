#include "net/rest/monitoring_port.hpp"

#include "net/http/problems.hpp"
#include "net/http/target.hpp"

#include <utility>

namespace troupe::net {

namespace {

api_options with_metrics_text(api_options options, frontend& front) {
  options.metrics_text = [&front] { return front.metrics_text(); };
  return options;
}

bool is_for_monitoring(const http_request& request) {
  const auto target = parse_target(request.target);
  if (!target || target->segments.size() != 1) return false;
  const auto& name = target->segments.front();
  return name == "healthz" || name == "readyz" || name == "metrics";
}

} // namespace

monitoring_port::monitoring_port(frontend& front, http_gateway_options options, api_options api)
    : front_(front), options_(std::move(options)), api_(with_metrics_text(std::move(api), front)) {
  options_.limits.body_bytes_max = 1'024; // no route takes one
  options_.limits.pipeline_max = 1;
  options_.hosts.cors = {};
  budget_->connections_max = connections_max;
  budget_->in_flight_max = connections_max;
  budget_->memory.max = std::size_t{16} << 20;
}

result<void> monitoring_port::listen() {
  listener_options port{"monitoring", options_.host, options_.port, options_.tls};
  port.asks_for_certificate = false;
  port.guard = options_.guard;
  auto bound = http_server::listen(front_.context(), *this, std::move(port), options_.limits, budget_);
  if (!bound) return bound.error();
  server_ = std::move(*bound);
  server_->set_hosts(options_.hosts);
  return {};
}

void monitoring_port::on_request(http_request&& request, request_token token) {
  if (!is_for_monitoring(request))
    return server_->complete(
        token, problem(problems::no_such_route, "this port has only /healthz, /readyz and /metrics"));
  auto translated = api_.translate(std::move(request), front_.cluster());
  if (!translated.call) return server_->complete(token, std::move(translated.call).response());
  auto& call = *translated.call;
  front_.submit({0, call.timeout_ms, std::move(call.body), call.from},
                {.whole_answer = true, .own_budget = true},
                [this, token, renderer = std::move(call.renderer)](answer_body& body) {
                  server_->complete(token, renderer.render(body));
                });
}

} // namespace troupe::net
