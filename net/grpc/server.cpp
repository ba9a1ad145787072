#include "net/grpc/server.hpp"

#include "net/frontend/registered.hpp"
#include "net/grpc/connection.hpp"

namespace troupe::net {

namespace {

// The indexes of the labels `method` and `code`.
enum class call_kind : std::size_t { unary, waiting };
enum class code_class : std::size_t { ok, cancelled, client_error, server_error };

/// "KV/Range" of "/etcdserverpb.KV/Range".
std::string_view route_of(const rpc_method& method) {
  const auto dot = method.path.rfind('.');
  return method.path.substr(dot == std::string_view::npos ? 1 : dot + 1);
}

protocol_labels grpc_labels(const rpc_service& service) {
  protocol_labels labels{
      "gRPC", "troupe_grpc", {}, {"unary", "waiting"}, {"ok", "cancelled", "client_error", "server_error"}};
  for (const auto& method : service.methods())
    labels.routes.emplace_back(route_of(method));
  labels.routes.emplace_back("unknown");
  return labels;
}

code_class class_of(rpc_code code) {
  switch (code) {
  case rpc_code::ok: return code_class::ok;
  case rpc_code::cancelled: return code_class::cancelled;
  case rpc_code::unknown:
  case rpc_code::deadline_exceeded:
  case rpc_code::internal:
  case rpc_code::unavailable:
  case rpc_code::data_loss: return code_class::server_error;
  default: return code_class::client_error;
  }
}

} // namespace

grpc_server::grpc_server(frontend& front, std::shared_ptr<rpc_service> service, grpc_server_options options)
    : front_(front), service_(std::move(service)),
      options_(std::move(options)), context_{*service_, front.budget()->memory},
      metrics_(front.registry(), grpc_labels(*service_)),
      open_calls_(gauge(front.registry(), "troupe_grpc_open_calls", "gRPC calls and streams that are open")),
      received_bytes_(
          counter(front.registry(), "troupe_grpc_received_bytes_total", "Bytes of gRPC messages received")),
      sent_bytes_(counter(front.registry(), "troupe_grpc_sent_bytes_total", "Bytes of gRPC messages sent")) {
  context_.limits.header_bytes_max = front.limits().http_header_bytes;
  context_.limits.preface_timeout = front.limits().header_timeout;
  context_.limits.message_timeout = front.limits().body_timeout;
  context_.advice = options_.advice;
  context_.pages = options_.pages;
  context_.on_begun = [this](std::size_t method) { standard_.begun(method); };
  context_.on_ended = [this](const ended_call& call) { count(call); };
  const auto methods = service_->methods();
  for (std::size_t i = 0; i < methods.size(); ++i)
    if (!takes_any_time(methods[i])) metrics_.expect(i, static_cast<std::size_t>(call_kind::unary));
}

result<void> grpc_server::listen() {
  listener_options wanted{options_.name, options_.host, options_.port, options_.tls};
  // A proxy that offers both needs HTTP/2 to pass on gRPC.
  wanted.alpn = options_.http1 ? "h2,http/1.1" : "h2";
  wanted.tcp_keepalive = true;
  wanted.guard = options_.guard;
  wanted.make_connection = [this](accepted_socket&& accepted) {
    auto* http1 = options_.http1 ? &options_.http1() : nullptr;
    return std::make_shared<grpc_connection>(context_, options_.certificate_users, http1,
                                             std::move(accepted));
  };
  auto bound = listener::bind(front_.context(), std::move(wanted), front_.budget());
  if (!bound) return bound.error();
  port_ = std::move(*bound);
  options_.port = port_->port(); // a restart listens on the same port
  return {};
}

void grpc_server::close() {
  if (port_) port_->close();
}

void grpc_server::update_metrics() {
  metrics_.show(port_->counters());
  open_calls_.Set(static_cast<double>(context_.calls));
  raise_to(received_bytes_, static_cast<double>(context_.received_bytes));
  raise_to(sent_bytes_, static_cast<double>(context_.sent_bytes));
}

void grpc_server::count(const ended_call& call) {
  standard_.ended(call);
  const auto methods = service_->methods();
  const auto* method = call.method < methods.size() ? &methods[call.method] : nullptr;
  const bool waits = method && takes_any_time(*method);
  metrics_.count(call.method, static_cast<std::size_t>(waits ? call_kind::waiting : call_kind::unary),
                 static_cast<std::size_t>(class_of(call.code)), call.took);
  if (method && !waits && front_.is_slow(call.took))
    front_.log_slow({"gRPC",
                     route_of(*method),
                     {},
                     static_cast<unsigned>(call.code),
                     call.request_bytes,
                     call.answer_bytes,
                     call.took});
}

} // namespace troupe::net
