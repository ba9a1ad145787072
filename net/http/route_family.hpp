#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace troupe::net {

/// The value of the label `route` in the metrics of the HTTP interface. `unknown` counts requests that match
/// no path.
enum class route_family : std::uint8_t {
  kv,
  range,
  bulk,
  txn,
  leases,
  search,
  watch,
  cluster,
  snapshot,
  access,
  health,
  metrics,
  docs,
  etcd,
  imports,
  mcp,
  unknown
};
inline constexpr std::size_t route_families = 17;

constexpr std::string_view to_string(route_family family) {
  constexpr std::array<std::string_view, route_families> names{
      "kv",     "range",  "bulk",    "txn",  "leases", "search", "watch", "cluster", "snapshot",
      "access", "health", "metrics", "docs", "etcd",   "import", "mcp",   "unknown"};
  return names[static_cast<std::size_t>(family)];
}

} // namespace troupe::net
