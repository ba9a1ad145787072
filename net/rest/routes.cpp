#include "net/rest/routes.hpp"

#include <array>

namespace troupe::net {

namespace {

constexpr std::array tables{
    &kv_routes,     &range_routes,     &version_routes,    &batch_routes,   &lease_routes,   &search_routes,
    &filter_routes, &embedding_routes, &collection_routes, &watch_routes,   &cluster_routes, &member_routes,
    &access_routes, &health_routes,    &docs_routes,       &console_routes, &import_routes};

bool matches(std::string_view path, std::span<const std::string> segments) {
  if (path == "/") return segments.empty() || (segments.size() == 1 && segments[0].empty());
  for (auto& segment : segments) {
    if (path.empty()) return false;
    path.remove_prefix(1);
    const std::string_view wanted{path.begin(), std::ranges::find(path, '/')};
    if (!wanted.starts_with('{') && wanted != segment) return false;
    path.remove_prefix(wanted.size());
  }
  return path.empty();
}

std::string_view allowed_methods(http_method method) {
  return method == http_method::get ? "GET, HEAD" : to_string(method);
}

} // namespace

std::span<const route_table* const> routes() {
  return tables;
}

route_match find_route(http_method method, std::span<const std::string> segments) {
  if (method == http_method::head) method = http_method::get;
  for (auto* table : tables)
    for (auto& candidate : *table)
      if (candidate.method == method && matches(candidate.path, segments))
        return {&candidate, candidate.family, {}};
  route_match match;
  for (auto* table : tables)
    for (auto& candidate : *table) {
      if (!matches(candidate.path, segments)) continue;
      match.family = candidate.family;
      if (!match.allow.empty()) match.allow += ", ";
      match.allow += allowed_methods(candidate.method);
    }
  return match;
}

} // namespace troupe::net
