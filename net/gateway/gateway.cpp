#include "net/gateway/gateway.hpp"

#include "net/api/problems.hpp"
#include "net/api/watch.hpp"
#include "net/api/watch_text.hpp"

#include <prometheus/registry.h>

namespace troupe::net {

namespace {

constexpr std::chrono::seconds abandoned_interval{1};

api_options with_metrics(api_options options, frontend& front, const recent_metrics& recent) {
  options.recent_metrics = [&recent](std::int64_t after_ms) { return recent.document(after_ms); };
  options.metrics_text = [&front] { return front.metrics_text(); };
  return options;
}

} // namespace

/// The response to GET /v1/watch without `wait`: server-sent events.
class http_gateway::event_stream final : public watch_sink {
public:
  event_stream(http_gateway& gateway, request_token token, watch_view view)
      : gateway_(gateway), token_(token), view_(view) {}

  http_body text_of(watch_update&& update) {
    if (!update.changes) return watch_mark_text(update.until);
    gateway_.watch_events_ += update.revisions;
    return std::move(update.changes);
  }

  std::string render(const std::vector<revision_events>& events) const override {
    return watch_events_text(view_, events);
  }
  std::uint32_t form() const override { return (view_.values ? 1 : 0) | (view_.previous ? 2 : 0); }
  void on_update(watch_id, watch_update&& update) override {
    gateway_.server().stream(token_, text_of(std::move(update)));
  }
  void on_end(watch_id, const answer_body& why) override {
    gateway_.server().end_stream(token_, watch_end_text(why));
  }

private:
  http_gateway& gateway_;
  request_token token_;
  watch_view view_;
};

http_gateway::http_gateway(frontend& front, http_gateway_options options)
    : front_(front), options_(std::move(options)), metrics_(front.registry()),
      api_(with_metrics(options_.api, front, recent_)) {}

result<void> http_gateway::listen() {
  auto bound = http_server::listen(front_.context(), *this, options_.host, options_.port, options_.limits,
                                   front_.budget(), options_.tls);
  if (!bound) return bound.error();
  server_ = std::move(*bound);
  server_->set_hosts(hosts_);
  options_.port = server_->port(); // a restart listens on the same port
  return guest_routes_ ? listen_for_guests() : result<void>{};
}

result<void> http_gateway::serve_guests(std::shared_ptr<http_mount> routes) {
  guest_routes_ = std::move(routes);
  return listen_for_guests();
}

result<void> http_gateway::listen_for_guests() {
  listener_options without_port{"HTTP", options_.host};
  without_port.binds = false;
  auto made = http_server::listen(front_.context(), guest_handler_, std::move(without_port), options_.limits,
                                  front_.budget());
  if (!made) return made.error();
  guest_server_ = std::move(*made);
  guest_server_->set_hosts(hosts_);
  return {};
}

void http_gateway::guest_handler::on_request(http_request&& request, request_token token) {
  auto& routes = *gateway_.guest_routes_;
  const http_exchange exchange{token, request.method, routes.serves(request).value_or(route_family::unknown),
                               true, frontend::clock::now()};
  gateway_.pass_to(routes, std::move(request), exchange);
}

void http_gateway::start() {
  server_->start();
  if (guest_server_) guest_server_->start();
  sample_metrics();
}

void http_gateway::drain() {
  server_->drain();
  if (guest_server_) guest_server_->drain();
}

void http_gateway::update_metrics() {
  auto counted = server_->counters();
  if (guest_server_) {
    // Their own port has counted them as accepted.
    const auto guests = guest_server_->counters();
    counted.connections += guests.connections;
    counted.timed_out += guests.timed_out;
    counted.bad += guests.bad;
    counted.overloaded += guests.overloaded;
    counted.in_flight += guests.in_flight;
    counted.streams += guests.streams;
  }
  metrics_.show(counted, watch_events_);
}

void http_gateway::close() {
  server_->close();
  if (guest_server_) guest_server_->close();
  abandoned_timer_.reset();
  sample_timer_.reset();
}

void http_gateway::set_members(const std::vector<member_status>& members, bool access_control) {
  auto now = options_.hosts;
  now.cors.access_control = access_control;
  for (auto& member : members)
    now.add_member(member.http_address, member.peer_address);
  if (now == announced_hosts_) return;
  announced_hosts_ = now;
  front_.post([this, now = std::move(now)]() mutable {
    hosts_ = std::move(now);
    server_->set_hosts(hosts_);
    if (guest_server_) guest_server_->set_hosts(hosts_);
  });
}

void http_gateway::on_request(http_request&& request, request_token token) {
  http_exchange exchange{token, request.method, route_family::unknown, false, frontend::clock::now()};
  for (const auto& routes : mounts_)
    if (const auto family = routes->serves(request)) {
      exchange.family = *family;
      return pass_to(*routes, std::move(request), exchange);
    }
  auto translated = api_.translate(std::move(request), front_.cluster());
  exchange.family = translated.family;
  if (!translated.call) return respond(exchange, std::move(translated.call).response());
  auto& call = *translated.call;
  if (call.password) return submit_password(std::move(call), exchange);
  const auto id = call.stream ? submit_stream(std::move(call), exchange) : submit(std::move(call), exchange);
  if (exchange.family != route_family::watch) return;
  watches_.push_back({id, exchange});
  if (!abandoned_timer_)
    abandoned_timer_ = front_.after(abandoned_interval, [this] { end_abandoned_watches(); });
}

void http_gateway::pass_to(http_mount& routes, http_request&& request, const http_exchange& exchange) {
  if (auto allowed = check_request(request, exchange.family, front_.cluster()); !allowed)
    return respond(exchange, std::move(allowed).response());
  routes.on_request(std::move(request), exchange);
}

request_id http_gateway::submit(http_call&& call, const http_exchange& exchange) {
  return front_.submit({0, call.timeout_ms, std::move(call.body), call.from}, {exchange.since},
                       [this, exchange, renderer = std::move(call.renderer)](answer_body& body) {
                         respond(exchange, renderer.render(body), renderer.key());
                       });
}

void http_gateway::submit_password(http_call&& call, const http_exchange& exchange) {
  auto reply = [this, exchange, renderer = std::make_shared<answer_renderer>(std::move(call.renderer))](
                   const password_result& result) {
    if (!result.too_many_guesses) return respond(exchange, renderer->render(result.body));
    const auto& why = std::get<refusal>(result.body);
    respond(exchange, unavailable(problems::too_many_guesses, why.detail, why.retry_after_ms));
  };
  if (auto* login = std::get_if<login_request>(call.password.get()))
    return front_.login(std::move(*login), server_->client_address(exchange.token), call.timeout_ms,
                        std::move(reply));
  front_.set_password(std::get<password_change>(std::move(*call.password)), call.from, call.timeout_ms,
                      std::move(reply));
}

request_id http_gateway::submit_stream(http_call&& call, const http_exchange& exchange) {
  return front_.submit(
      {0, call.timeout_ms, std::move(call.body), call.from}, {exchange.since},
      [this, exchange, renderer = std::move(call.renderer), wanted = std::move(call.stream),
       from = call.from](answer_body& body) {
        auto head = renderer.render(body);
        if (head.status != 200) return respond(exchange, std::move(head));
        begin_events(exchange, {std::move(*wanted), from}, std::get<watch_result>(body), std::move(head));
      });
}

void http_gateway::begin_events(const http_exchange& exchange, watch_call&& call, const watch_result& first,
                                http_response&& head) {
  const auto events = std::make_shared<event_stream>(*this, exchange.token, watch_view{call.wanted});
  auto begun = front_.watch(std::move(call), first, events);
  if (!begun)
    return respond(exchange,
                   unavailable(problems::overloaded, "too many watches are open on this node", 1'000));
  head.body = events->text_of(std::move(begun->first));
  if (!begin_stream(exchange, std::move(head), *this, begun->id)) front_.cancel_watch(begun->id);
}

/// A long poll may wait for minutes, and would hold its connection and its slot all that time.
void http_gateway::end_abandoned_watches() {
  const auto now = frontend::clock::now();
  std::erase_if(watches_, [this](const waiting_watch& one) { return !front_.is_open(one.id); });
  for (const auto& one : watches_)
    if (now - one.exchange.since > abandoned_interval && server_->client_has_closed(one.exchange.token) &&
        front_.cancel(one.id))
      respond(one.exchange, problem(problems::request_timeout,
                                    "a watch ends when the client closes its side of the connection"));
  if (watches_.empty()) return abandoned_timer_.reset();
  abandoned_timer_ = front_.after(abandoned_interval, [this] { end_abandoned_watches(); });
}

void http_gateway::sample_metrics() {
  const auto now = frontend::clock::now();
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  recent_.add(front_.registry().Collect(),
              std::chrono::duration_cast<std::chrono::milliseconds>(wall).count(), now - sampled_at_);
  sampled_at_ = now;
  sample_timer_ = front_.after(recent_metrics::interval, [this] { sample_metrics(); });
}

void http_gateway::respond(const http_exchange& exchange, http_response&& response, std::string_view key) {
  count(exchange, response, key);
  server(exchange).complete(exchange.token, std::move(response));
}

bool http_gateway::begin_stream(const http_exchange& exchange, http_response&& first,
                                http_stream_handler& writer, std::uint64_t id) {
  count(exchange, first, {});
  return server(exchange).begin_stream(exchange.token, std::move(first), id, &writer);
}

void http_gateway::count(const http_exchange& exchange, const http_response& response, std::string_view key) {
  const auto took = frontend::clock::now() - exchange.since;
  metrics_.count(exchange.family, exchange.method, response.status, took);
  if (front_.is_slow(took) && may_be_slow(exchange.family))
    front_.log_slow({to_string(exchange.method), to_string(exchange.family), key, response.status,
                     exchange.token.charge, response.body.size(), took});
}

std::optional<std::uint64_t> http_gateway::resumed_event(const http_request& request) const {
  return resumed_watch(request);
}

std::string_view http_gateway::common_headers() {
  if (cluster_header_.empty() && front_.cluster())
    cluster_header_ = "Troupe-Cluster-Id: " + front_.cluster().to_string() + "\r\n";
  return cluster_header_;
}

} // namespace troupe::net
