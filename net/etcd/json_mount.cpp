#include "net/etcd/json_mount.hpp"

#include "formats/json/media_types.hpp"
#include "net/etcd/json_call.hpp"
#include "net/etcd/pages.hpp"
#include "net/etcd/translation/json_messages.hpp"
#include "net/secrets/secrets.hpp"

#include <absl/strings/match.h>

namespace troupe::net {

namespace {

std::string_view path_of(const http_request& request) {
  return std::string_view{request.target}.substr(0, request.target.find('?'));
}

/// What follows /v3/, or the /v3beta/ of older clients.
std::optional<std::string_view> method_path_of(std::string_view path) {
  for (const std::string_view prefix : {"/v3/", "/v3beta/"}) {
    if (!path.starts_with(prefix)) continue;
    path.remove_prefix(prefix.size());
    return path.starts_with("kv/lease/") ? path.substr(3) : path;
  }
  return std::nullopt;
}

/// etcd's clients send the token alone. Other credentials may be meant for a proxy.
credentials etcd_credentials_in(std::string_view authorization) {
  if (absl::StartsWithIgnoreCase({authorization.data(), authorization.size()}, "Bearer "))
    authorization = trim(authorization.substr(7));
  if (authorization.empty() || authorization.find(' ') != std::string_view::npos) return {};
  return credentials_of_header(authorization);
}

http_response plain_error(unsigned status, std::string_view text, std::string headers = {}) {
  return {status, "text/plain; charset=utf-8", std::move(headers), http_body::of_static(text)};
}

} // namespace

etcd_json_mount::etcd_json_mount(frontend& front, http_gateway& gateway,
                                 std::shared_ptr<etcd_service> service, etcd_mount_options options)
    : front_(front), gateway_(gateway), service_(std::move(service)), options_(options) {}

etcd_json_mount::~etcd_json_mount() = default;

std::optional<route_family> etcd_json_mount::serves(const http_request& request) const {
  if (request.target.starts_with("/v1/")) return std::nullopt;
  const auto path = path_of(request);
  const bool is_probe = options_.at_http_port ? path == "/health" : etcd::is_public_page(path);
  if (is_safe(request.method) && is_probe) return route_family::health;
  if (!options_.at_http_port && path == "/metrics") return route_family::metrics;
  if ((is_safe(request.method) && path == "/version") || method_path_of(path)) return route_family::etcd;
  return std::nullopt;
}

void etcd_json_mount::on_request(http_request&& request, const http_exchange& exchange) {
  const auto path = method_path_of(path_of(request));
  if (!path && !is_safe(request.method) &&
      (exchange.family == route_family::metrics || etcd::is_public_page(path_of(request))))
    return gateway_.respond(exchange, plain_error(405, "Method Not Allowed\n", "Allow: GET\r\n"));
  if (!path)
    return etcd::get_page(
        front_, {request.target, sender_of(request, exchange), options_.at_http_port},
        [this, exchange](http_response page) { gateway_.respond(exchange, std::move(page)); });
  const auto& rows = etcd::all_methods();
  const auto row = std::ranges::find(rows, *path, &etcd::method_row::json_path);
  if (row == rows.end() || path->empty()) {
    const auto known = etcd::unimplemented(*path);
    return gateway_.respond(exchange, known ? etcd::error_response(*known) : plain_error(404, "Not Found\n"));
  }
  if (request.method != http_method::post)
    return gateway_.respond(exchange, plain_error(405, "Method Not Allowed\n", "Allow: POST\r\n"));
  call(static_cast<std::size_t>(row - rows.begin()), std::move(request), exchange);
}

credentials etcd_json_mount::sender_of(const http_request& request, const http_exchange& exchange) const {
  auto from = etcd_credentials_in(request.authorization.value_or(""));
  from.guard = request.guard;
  if (!from.token && options_.certificate_users)
    from.certified_name = blob{gateway_.server(exchange).client_name(exchange.token).value_or("")};
  return from;
}

void etcd_json_mount::call(std::size_t method, http_request&& request, const http_exchange& exchange) {
  // Room for base64 and the names of fields.
  if (const auto bytes_max = 2 * service_->message_bytes_max(); request.body.size() > bytes_max)
    return gateway_.respond(exchange,
                            etcd::error_response(message_too_large(request.body.size(), bytes_max)));
  const auto& type = *etcd::all_methods()[method].request;
  const rpc_metadata metadata{.from = sender_of(request, exchange),
                              .requires_leader = request.requires_leader,
                              .as_json = true,
                              .at_http_port = options_.at_http_port,
                              .received = exchange.since};
  if (request.body.size() < frontend::large_body_bytes)
    return open(method, metadata, etcd::read_json_messages(request.body, type), exchange);
  auto described = describe(request);
  const auto messages = std::make_shared<result<std::vector<std::string>>>(std::vector<std::string>{});
  front_.convert(
      conversion::parsing, std::move(described),
      [messages, &type, body = std::move(request.body)] { *messages = etcd::read_json_messages(body, type); },
      [this, method, metadata, messages, exchange] {
        auto parsed = metadata;
        parsed.received = frontend::clock::now();
        open(method, parsed, std::move(*messages), exchange);
      });
}

void etcd_json_mount::open(std::size_t method, const rpc_metadata& metadata,
                           result<std::vector<std::string>> messages, const http_exchange& exchange) {
  const auto refuse = [&](const rpc_status& why) { gateway_.respond(exchange, etcd::error_response(why)); };
  const auto& row = etcd::all_methods()[method];
  const auto bytes_max = service_->message_bytes_max();
  if (!messages) return refuse({rpc_code::invalid_argument, messages.error().detail});
  if (!row.method.client_streams && messages->size() > 1)
    return refuse({rpc_code::invalid_argument, "this method takes one request"});
  if (!row.method.client_streams) messages->resize(1); // an empty body is {}
  for (const auto& message : *messages)
    if (message.size() > bytes_max) return refuse(message_too_large(message.size(), bytes_max));

  const auto id = ++last_call_;
  auto& opened = calls_[id] =
      std::make_unique<etcd::json_call>(front_, gateway_, exchange, row, metadata,
                                        [this, id] { front_.post([this, id] { calls_.erase(id); }); });
  opened->start(service_->open(method, *opened), *std::move(messages));
}

} // namespace troupe::net
