#include "net/mcp/mount.hpp"

namespace troupe::net {

mcp_mount::mcp_mount(http_gateway& gateway, api_options routes, const mcp_options& options)
    : gateway_(gateway), api_(std::move(routes)), options_(options) {
  gateway.metrics().expect(route_family::mcp, http_method::post);
}

std::optional<route_family> mcp_mount::serves(const http_request& request) const {
  if (request.target != "/mcp" && request.target != "/mcp/") return std::nullopt;
  return route_family::mcp;
}

void mcp_mount::on_request(http_request&& request, const http_exchange& exchange) {
  const auto state = std::make_shared<mcp_exchange>(options_);
  proceed(state, state->begin(request), exchange);
}

void mcp_mount::proceed(const std::shared_ptr<mcp_exchange>& state, parsed<http_request> next,
                        const http_exchange& exchange, std::string_view key) {
  if (!next) return gateway_.respond(exchange, std::move(next).response(), key);
  auto call = api_.translate(*std::move(next)).call;
  if (!call) return proceed(state, state->resume(std::move(call).response()), exchange);
  // Each request has its own time, so that a search by words can follow one that waited for a model in vain.
  gateway_.front().submit({0, call->timeout_ms, std::move(call->body), call->from}, {frontend::clock::now()},
                          [this, state, exchange, renderer = std::move(call->renderer)](answer_body& body) {
                            proceed(state, state->resume(renderer.render(body)), exchange, renderer.key());
                          });
}

} // namespace troupe::net
