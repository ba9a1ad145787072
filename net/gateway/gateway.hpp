#pragma once

// The HTTP gateway: an actor with its own thread, on which Asio runs the sockets. It translates requests
// (net/api/api.hpp), sends all that one turn of the event loop has parsed as one request_batch, and receives
// the answers in batches.

#include "base/result.hpp"
#include "messages/known_cluster.hpp"
#include "messages/requests.hpp"
#include "net/api/api.hpp"
#include "net/http/server.hpp"

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace prometheus {
class Registry;
}

namespace troupe::net {

struct http_gateway_options {
  std::string host = "127.0.0.1";
  std::uint16_t port = 8000; ///< 0: any free one
  server_limits limits;
  std::shared_ptr<node_budget> budget = std::make_shared<node_budget>();
  std::shared_ptr<const tls_credentials> tls; ///< null: plain HTTP
  http_hosts hosts;                           ///< names of this node from the configuration
  api_options api;                            ///< the gateway sets metrics_text
  /// Requests that take this long are logged as a warning (net/gateway/slow_requests.hpp); 0: none is.
  std::chrono::milliseconds slow_request{0};
  /// Called before each answer to GET /metrics, on the gateway's thread; must not block.
  std::function<void()> update_metrics = [] {};
  /// Names the cluster in responses, and checks the one that requests name. Null: it is never known.
  std::shared_ptr<const known_cluster> cluster = nullptr;
};

/// Owned by the composition of the node. Its functions may be called from any thread, but only one at a time,
/// except set_members().
class http_gateway {
public:
  /// Binds the port, before any actor starts. The errors are those of http_server::listen, with a sentence
  /// for the operator. `registry` must outlive the gateway.
  static result<std::unique_ptr<http_gateway>> bind(http_gateway_options options,
                                                    std::shared_ptr<prometheus::Registry> registry);
  /// Ends the actor and joins its thread, unless that has happened.
  ~http_gateway();

  std::uint16_t port() const;
  /// Spawns the actor and accepts connections. `handler` receives every request.
  /// On an exit message the actor stops accepting, answers open requests with 503 or 504 and closes the
  /// connections, within 500 ms. Otherwise it ends only when the event loop fails. After its end start() may
  /// be called again, and listens on the same port.
  caf::actor start(caf::actor_system& system, request_handler_actor handler);
  /// Accepts the members' addresses as names of this node, besides those of the configuration. Cheap when
  /// nothing has changed. May run at the same time as another function, but not as another call of this one.
  void set_members(const std::vector<member_status>& members);
  /// Waits for the end of the thread and releases all actor handles. Call it after an exit message to the
  /// actor, and before the actor system is destroyed.
  void join();

private:
  class impl;
  explicit http_gateway(std::unique_ptr<impl> implementation);
  std::unique_ptr<impl> impl_;
};

} // namespace troupe::net
