#include "net/http/gateway.hpp"

#include "net/http/problems.hpp"
#include "net/http/request_checks.hpp"

namespace troupe::net {

std::string describe(const http_request& request) {
  const auto path = std::string_view{request.target}.substr(0, request.target.find('?'));
  return std::string{to_string(request.method)} + " " + quoted_key(path) + " with " +
         std::to_string(request.body.size()) + " bytes";
}

http_gateway::http_gateway(frontend& front, http_gateway_options options)
    : front_(front), options_(std::move(options)), metrics_(front.registry()) {}

result<void> http_gateway::listen() {
  listener_options port{"HTTP", options_.host, options_.port, options_.tls};
  port.also_ipv6_loopback = options_.also_ipv6_loopback;
  port.guard = options_.guard;
  auto bound =
      http_server::listen(front_.context(), *this, std::move(port), options_.limits, front_.budget());
  if (!bound) return bound.error();
  server_ = std::move(*bound);
  server_->set_hosts(hosts_);
  server_->take_uploads(upload_path_, upload_bytes_max_);
  options_.port = server_->port(); // a restart listens on the same port
  return guest_routes_ ? listen_for_guests() : result<void>{};
}

void http_gateway::take_uploads(std::string path, std::size_t bytes_max) {
  upload_path_ = std::move(path);
  upload_bytes_max_ = bytes_max;
  server_->take_uploads(upload_path_, upload_bytes_max_);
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
  for (const auto& routes : mounts_)
    routes->start();
}

void http_gateway::drain() {
  server_->drain();
  if (guest_server_) guest_server_->drain();
  for (const auto& routes : mounts_)
    routes->drain();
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
  metrics_.show(counted);
}

void http_gateway::close() {
  server_->close();
  if (guest_server_) guest_server_->close();
  for (const auto& routes : mounts_)
    routes->close();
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
  respond(exchange, problem(problems::no_such_route, "nothing is mounted at this path"));
}

void http_gateway::on_upload(const http_request& header, std::uint64_t length, connection_id from) {
  http_exchange exchange{{from}, header.method, route_family::unknown, false, frontend::clock::now()};
  for (const auto& routes : mounts_)
    if (routes->serves(header)) return routes->on_upload(header, length, exchange);
  turn_away(exchange, problem(problems::no_such_route, "nothing is mounted at this path"));
}

void http_gateway::turn_away(const http_exchange& upload, http_response&& response) {
  count(upload, response, {});
  server_->turn_away(upload.token.connection, std::move(response));
}

void http_gateway::pass_to(http_mount& routes, http_request&& request, const http_exchange& exchange) {
  const auto turn = front_.time_turn();
  if (!routes.checks_requests())
    if (auto allowed = check_request(request, exchange.family, front_.cluster()); !allowed)
      return respond(exchange, std::move(allowed).response());
  routes.on_request(std::move(request), exchange);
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
  for (const auto& routes : mounts_)
    if (const auto event = routes->resumed_event(request)) return event;
  return std::nullopt;
}

std::string_view http_gateway::common_headers() {
  if (cluster_header_.empty() && front_.cluster())
    cluster_header_ = "Troupe-Cluster-Id: " + front_.cluster().to_string() + "\r\n";
  return cluster_header_;
}

} // namespace troupe::net
