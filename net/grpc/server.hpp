#pragma once

// The protocol gRPC, over HTTP/2 with prior knowledge or over TLS, for any rpc_service.

#include "net/frontend/frontend.hpp"
#include "net/frontend/request_metrics.hpp"
#include "net/grpc/context.hpp"
#include "net/grpc/standard_metrics.hpp"

namespace prometheus {
class Counter;
class Gauge;
} // namespace prometheus

namespace troupe::net {

struct grpc_server_options {
  std::string name = "gRPC"; ///< of the port, for messages
  std::string host = "127.0.0.1";
  std::uint16_t port = 0;                               ///< 0: any free one
  std::shared_ptr<const tls_credentials> tls = nullptr; ///< null: no encryption
  bool certificate_users = false; ///< a call without a token runs as the name in the client's certificate
  std::string advice = "this port speaks gRPC"; ///< as grpc_context::advice
  page_source pages = {};                       ///< as grpc_context::pages
  /// Returns the listener that takes over the connections of clients that do not begin with the HTTP/2
  /// preface. If the function is empty, they get `advice`.
  std::function<listener&()> http1 = {};
  connection_guard guard = {}; ///< as in listener_options
};

class grpc_server final : public protocol {
public:
  grpc_server(frontend& front, std::shared_ptr<rpc_service> service, grpc_server_options options);
  ~grpc_server() override { close(); }

  /// Returns the port that is bound. Any thread may call it after event_loop::serve().
  std::uint16_t port() const { return options_.port; }

  /// Binds the port, or fails as listener::bind() does. start(), drain(), idle() and update_metrics() may be
  /// called only after it has succeeded.
  result<void> listen() override;
  void start() override { port_->start(); }
  void drain() override { port_->drain(); }
  /// Returns whether no connection is open. Those that were handed over to the HTTP/1.1 listener do not
  /// count.
  bool idle() const override { return port_->counters().connections == 0; }
  void close() override;
  void update_metrics() override;
  void add_metrics(std::vector<prometheus::MetricFamily>& to) const override { standard_.add_to(to); }

private:
  /// Counts a call that is over in the metrics, and logs it if it was slow. Streams, calls that may wait and
  /// calls of unknown methods are never logged.
  void count(const ended_call& call);

  frontend& front_;
  std::shared_ptr<rpc_service> service_;
  grpc_server_options options_;
  grpc_context context_;
  request_metrics metrics_;
  grpc_standard_metrics standard_{context_.methods};
  prometheus::Gauge& open_calls_;
  prometheus::Counter& received_bytes_;
  prometheus::Counter& sent_bytes_;
  std::shared_ptr<listener> port_;
};

} // namespace troupe::net
