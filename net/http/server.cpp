#include "net/http/server.hpp"

#include "net/http/connection.hpp"
#include "net/http/wire.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

std::chrono::milliseconds sweep_interval_for(const server_limits& limits) {
  const auto shortest = std::min({limits.idle_timeout, limits.header_timeout, limits.body_timeout,
                                  limits.write_timeout, limits.linger_timeout});
  return std::clamp(shortest / 2, std::chrono::milliseconds{1}, listener_options{}.sweep_interval);
}

} // namespace

struct http_server::impl {
  server_shared shared;
  std::shared_ptr<listener> port = nullptr;

  /// Null when the connection has ended.
  http_connection* find(const request_token& token) const {
    return static_cast<http_connection*>(port->find(token.connection));
  }
  /// The request is no longer in flight.
  http_connection* answered(const request_token& token) {
    --shared.counters.in_flight;
    shared.budget->memory.used -= token.charge;
    return find(token);
  }
};

result<std::unique_ptr<http_server>> http_server::listen(boost::asio::io_context& context,
                                                         http_handler& handler, const std::string& host,
                                                         std::uint16_t port, server_limits limits,
                                                         std::shared_ptr<node_budget> budget,
                                                         std::shared_ptr<const tls_credentials> tls) {
  return listen(context, handler, listener_options{"HTTP", host, port, std::move(tls)}, limits,
                std::move(budget));
}

result<std::unique_ptr<http_server>> http_server::listen(boost::asio::io_context& context,
                                                         http_handler& handler, listener_options options,
                                                         server_limits limits,
                                                         std::shared_ptr<node_budget> budget) {
  auto made = std::make_unique<impl>(impl{{limits, handler, budget, date_header_now()}});
  auto& shared = made->shared;
  options.sweep_interval = sweep_interval_for(limits);
  options.make_connection = [&shared](accepted_socket&& accepted) {
    return std::make_shared<http_connection>(shared, std::move(accepted));
  };
  options.on_sweep = [&shared] { shared.date_header = date_header_now(); };
  auto bound = listener::bind(context, std::move(options), std::move(budget));
  if (!bound) return bound.error();
  made->port = std::move(*bound);
  return std::unique_ptr<http_server>{new http_server{std::move(made)}};
}

http_server::http_server(std::unique_ptr<impl> implementation) : impl_(std::move(implementation)) {}

http_server::~http_server() {
  close();
}

std::uint16_t http_server::port() const {
  return impl_->port->port();
}

listener& http_server::connections() {
  return *impl_->port;
}

void http_server::start() {
  impl_->port->start();
}

void http_server::set_hosts(http_hosts hosts) {
  impl_->shared.hosts = std::move(hosts);
  impl_->port->for_each([](connection& each) { static_cast<http_connection&>(each).update_host(); });
}

void http_server::take_uploads(std::string path, std::size_t bytes_max) {
  impl_->shared.uploads = {std::move(path), bytes_max};
}

void http_server::admit(connection_id upload, std::shared_ptr<const void> share) {
  if (auto* open = impl_->find({upload})) open->admit(std::move(share));
}

void http_server::turn_away(connection_id upload, http_response&& response) {
  if (auto* open = impl_->find({upload})) open->turn_away(std::move(response));
}

void http_server::complete(request_token token, http_response&& response) {
  if (auto* open = impl_->answered(token)) open->complete(token.sequence, std::move(response));
}

bool http_server::client_has_closed(request_token token) const {
  auto* open = impl_->find(token);
  return !open || open->client_has_closed();
}

bool http_server::client_has_left(request_token token, std::chrono::milliseconds patience) const {
  auto* open = impl_->find(token);
  return !open || open->client_has_left(patience);
}

std::string http_server::client_address(request_token token) const {
  auto* open = impl_->find(token);
  return open ? open->client_address() : std::string{};
}

std::optional<std::string> http_server::client_name(request_token token) const {
  auto* open = impl_->find(token);
  return open ? open->client_name() : std::nullopt;
}

bool http_server::begin_stream(request_token token, http_response&& first, std::uint64_t id,
                               http_stream_handler* writer) {
  auto* open = impl_->answered(token);
  return open &&
         open->begin_stream(token.sequence, std::move(first), id, writer ? *writer : impl_->shared.handler);
}

void http_server::stream(request_token token, http_body&& part) {
  if (auto* open = impl_->find(token)) open->stream(token.sequence, std::move(part), false);
}

void http_server::end_stream(request_token token, http_body&& last) {
  if (auto* open = impl_->find(token)) open->stream(token.sequence, std::move(last), true);
}

void http_server::drain() {
  impl_->shared.draining = true;
  impl_->port->drain();
}

void http_server::close() {
  impl_->port->close();
}

bool http_server::idle() const {
  return impl_->port->counters().connections == 0;
}

server_counters http_server::counters() const {
  auto now = impl_->shared.counters;
  static_cast<listener_counters&>(now) = impl_->port->counters();
  now.memory_bytes = impl_->shared.budget->memory.used;
  return now;
}

} // namespace troupe::net
