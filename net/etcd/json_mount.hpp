#pragma once

// etcd's JSON gateway, /v3/. On the HTTP port it comes with /version and /health, and on the etcd port with
// all of net/etcd/pages.hpp. For the thread of the event loop.

#include "net/etcd/service.hpp"
#include "net/http/gateway.hpp"

#include <map>
#include <memory>

namespace troupe::net {

namespace etcd {
class json_call;
}

struct etcd_mount_options {
  bool at_http_port = true;       ///< false: the mount serves the etcd port
  bool certificate_users = false; ///< a request without a token runs as the name in the client's certificate
};

class etcd_json_mount final : public http_mount {
public:
  etcd_json_mount(frontend& front, http_gateway& gateway, std::shared_ptr<etcd_service> service,
                  etcd_mount_options options = {});
  ~etcd_json_mount() override;

  /// Returns the label in the metrics if the request is for this mount: any path below /v3/ or /v3beta/, and
  /// a read of /version or /health. At the etcd port it also takes reads of the other public pages
  /// (etcd::is_public_page()), and any request for /metrics.
  std::optional<route_family> serves(const http_request& request) const override;
  /// Answers with a page, or starts the call that the path below /v3/ names. The wrong HTTP method gets 405,
  /// a known method of etcd that is not served 501, and an unknown path 404.
  void on_request(http_request&& request, const http_exchange& exchange) override;

private:
  /// Returns the credentials of a request: the token in its Authorization header, with or without "Bearer ",
  /// or else, with `certificate_users`, the name in the client's certificate. Other schemes are ignored,
  /// since they may be meant for a proxy.
  credentials sender_of(const http_request& request, const http_exchange& exchange) const;
  /// Converts the JSON body to encoded messages, outside of the event loop if it is large, and goes on with
  /// open(). Refuses a body of more than twice etcd_service::message_bytes_max(). `method` is an index into
  /// etcd::all_methods().
  void call(std::size_t method, http_request&& request, const http_exchange& exchange);
  /// Starts a json_call with the messages. Responds with an error instead if the body was invalid, a message
  /// is too large, or a method that takes one request has several. For such a method an empty body counts as
  /// {}.
  void open(std::size_t method, const rpc_metadata& metadata, result<std::vector<std::string>> messages,
            const http_exchange& exchange);

  frontend& front_;
  http_gateway& gateway_;
  std::shared_ptr<etcd_service> service_;
  etcd_mount_options options_;
  std::map<std::uint64_t, std::unique_ptr<etcd::json_call>> calls_; ///< the open calls, by number
  std::uint64_t last_call_ = 0;
};

} // namespace troupe::net
