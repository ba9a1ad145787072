#pragma once

// /mcp on the HTTP port. For the thread of the event loop.

#include "net/http/gateway.hpp"
#include "net/mcp/exchange.hpp"
#include "net/rest/api.hpp"

namespace troupe::net {

class mcp_mount final : public http_mount {
public:
  mcp_mount(http_gateway& gateway, api_options routes, const mcp_options& options);

  /// Accepts exactly the targets /mcp and /mcp/, so none with a query. It does so even if MCP is turned off.
  std::optional<route_family> serves(const http_request& request) const override;
  /// Runs the request as a new mcp_exchange, and responds when that has ended, perhaps at once.
  void on_request(http_request&& request, const http_exchange& exchange) override;

private:
  /// Takes the next step of an MCP request. If `next` is a response, sends it to the client. Otherwise runs
  /// `next` against troupe's routes, with a time-out of its own, and goes on with what `state` makes of the
  /// answer. `key` is the store's key that the last request to the routes named, if any, for the log of slow
  /// requests.
  void proceed(const std::shared_ptr<mcp_exchange>& state, parsed<http_request> next,
               const http_exchange& exchange, std::string_view key = {});

  http_gateway& gateway_;
  http_api api_;
  mcp_options options_;
};

} // namespace troupe::net
