#pragma once

// The protocol HTTP of the front end: a port with its server, its metrics, and the mounts that have the
// routes. For the thread of the event loop, unless a comment says otherwise.

#include "net/frontend/frontend.hpp"
#include "net/http/metrics.hpp"
#include "net/http/server.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::net {

struct http_gateway_options {
  std::string host = "127.0.0.1";
  std::uint16_t port = 8000; ///< 0: any free one
  server_limits limits;
  std::shared_ptr<const tls_credentials> tls; ///< null: plain HTTP
  http_hosts hosts;                           ///< names of this node from the configuration
  bool also_ipv6_loopback = false;            ///< as in listener_options
  connection_guard guard = {};                ///< likewise
};

/// A request that waits for its response.
struct http_exchange {
  request_token token;
  http_method method = http_method::get;
  route_family family = route_family::unknown;
  bool guest = false; ///< see http_gateway::serve_guests()
  frontend::clock::time_point since = {};
};

/// Describes a request for the log of slow requests: its method, its path and the size of its body.
std::string describe(const http_request& request);

/// Routes on the HTTP port, with forms of their own.
class http_mount {
public:
  virtual ~http_mount() = default;
  /// The label in the metrics if the request is for this mount. The latest mount is asked first.
  virtual std::optional<route_family> serves(const http_request& request) const = 0;
  /// True: it does what check_request() does, once it knows the route.
  virtual bool checks_requests() const { return false; }
  /// Otherwise the request has passed check_request(). Call http_gateway::respond() or begin_stream() exactly
  /// once, now or later, even if the client has gone.
  virtual void on_request(http_request&& request, const http_exchange& exchange) = 0;
  /// After http_gateway::take_uploads(). Call http_gateway::admit() or turn_away() once, now or later.
  virtual void on_upload(const http_request& /*header*/, std::uint64_t /*length*/,
                         const http_exchange& /*exchange*/) {}
  /// As in http_handler.
  virtual std::optional<std::uint64_t> resumed_event(const http_request&) const { return std::nullopt; }
  // As in protocol; not for the routes of guests.
  virtual void start() {}
  virtual void drain() {}
  virtual void close() {}
};

class http_gateway final : public protocol, private http_handler {
public:
  http_gateway(frontend& front, http_gateway_options options);

  /// Any thread, after event_loop::serve().
  std::uint16_t port() const { return options_.port; }
  /// Accepts the members' addresses as names of this node, besides those of the configuration.
  /// `access_control`: for cors_policy. Cheap when nothing has changed. Any thread, but one at a time.
  void set_members(const std::vector<member_status>& members, bool access_control = false);
  /// Before the loop runs.
  void mount(std::shared_ptr<http_mount> routes) { mounts_.insert(mounts_.begin(), std::move(routes)); }

  /// Before the loop runs. As http_server::take_uploads(); the mount that serves the path is asked.
  void take_uploads(std::string path, std::size_t bytes_max);

  /// Before the loop runs. Guests are connections that came to the port of another protocol, and speak
  /// HTTP/1.1. They have the limits, checks and metrics of this port, but `routes` gets all their requests.
  result<void> serve_guests(std::shared_ptr<http_mount> routes);
  /// After serve_guests(): where to hand them over. A restart makes another one.
  listener& guests() { return guest_server_->connections(); }

  // For mounts. Both count the request. `key` is for the log of slow requests.
  void respond(const http_exchange& exchange, http_response&& response, std::string_view key = {});
  /// As http_server::begin_stream(). Go on with server().stream() and end_stream().
  bool begin_stream(const http_exchange& exchange, http_response&& first, http_stream_handler& writer,
                    std::uint64_t id);
  // As those of http_server.
  void admit(const http_exchange& upload, std::shared_ptr<const void> share) {
    server_->admit(upload.token.connection, std::move(share));
  }
  void turn_away(const http_exchange& upload, http_response&& response);
  http_server& server(const http_exchange& exchange = {}) {
    return exchange.guest ? *guest_server_ : *server_;
  }
  http_metrics& metrics() { return metrics_; }
  frontend& front() { return front_; }

  result<void> listen() override;
  void start() override;
  void drain() override;
  bool idle() const override { return server_->idle() && (!guest_server_ || guest_server_->idle()); }
  void close() override;
  void update_metrics() override;

private:
  class guest_handler final : public http_handler {
  public:
    explicit guest_handler(http_gateway& gateway) : gateway_(gateway) {}
    void on_request(http_request&& request, request_token token) override;

  private:
    http_gateway& gateway_;
  };

  void on_request(http_request&& request, request_token token) override;
  void on_upload(const http_request& header, std::uint64_t length, connection_id from) override;
  std::optional<std::uint64_t> resumed_event(const http_request& request) const override;
  std::string_view common_headers() override;

  result<void> listen_for_guests();
  void pass_to(http_mount& routes, http_request&& request, const http_exchange& exchange);
  void count(const http_exchange& exchange, const http_response& response, std::string_view key);

  frontend& front_;
  http_gateway_options options_;
  http_hosts hosts_{options_.hosts};
  http_hosts announced_hosts_{options_.hosts}; ///< belongs to the thread that calls set_members()
  std::string cluster_header_;                 ///< empty until the id is known
  std::string upload_path_;
  std::size_t upload_bytes_max_ = 0;
  http_metrics metrics_;
  std::vector<std::shared_ptr<http_mount>> mounts_;
  std::shared_ptr<http_mount> guest_routes_;
  guest_handler guest_handler_{*this};
  // Last, because closing them calls the handlers.
  std::unique_ptr<http_server> server_;
  std::unique_ptr<http_server> guest_server_; ///< null without guest_routes_
};

} // namespace troupe::net
