#pragma once

// A port with only /healthz, /readyz and /metrics. It asks for no client certificate, which a kubelet cannot
// show, and has a budget of its own, so that it answers while clients have used up that of the node. For the
// thread of the event loop.

#include "net/http/gateway.hpp"
#include "net/rest/api.hpp"

namespace troupe::net {

class monitoring_port final : public protocol, private http_handler {
public:
  /// The most connections of this port. Each may have one open request at a time.
  static constexpr std::size_t connections_max = 64;

  /// Pass the options of the HTTP port, with the address of this one. The port lowers their limits on bodies
  /// and pipelining, allows no CORS origins, and sets `api.metrics_text`.
  monitoring_port(frontend& front, http_gateway_options options, api_options api);

  /// Binds the port with a new server, which replaces that of an earlier run.
  result<void> listen() override;
  void start() override { server_->start(); }
  void drain() override { server_->drain(); }
  bool idle() const override { return server_->idle(); }
  void close() override { server_->close(); }

private:
  /// Answers the three routes as the HTTP port does, and any other path with 404.
  void on_request(http_request&& request, request_token token) override;

  frontend& front_;
  http_gateway_options options_;
  http_api api_;
  std::shared_ptr<node_budget> budget_ = std::make_shared<node_budget>();
  std::unique_ptr<http_server> server_; ///< last, because closing it calls the handlers
};

} // namespace troupe::net
