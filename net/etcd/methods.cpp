#include "net/etcd/methods.hpp"

#include <array>

namespace troupe::net::etcd {

namespace {

/// The paths are prefixes.
struct unserved {
  std::string_view grpc_path;
  std::string_view json_path;
  std::string_view instead;
};

constexpr auto unserved_methods = std::to_array<unserved>({
    {"/etcdserverpb.Cluster/Member", "cluster/member/", "use `troupe member`"},
    {"/etcdserverpb.Maintenance/Hash", "maintenance/hash", "use HashKV, or `troupe verify`"},
    {"/etcdserverpb.Maintenance/Downgrade", "maintenance/downgrade", "use `troupe upgrade`"},
});

} // namespace

const std::vector<method_row>& all_methods() {
  static const auto rows = [] {
    std::vector all{range_method(), watch_method(), authenticate_method(), snapshot_method()};
    for (const auto& more : {write_methods(), lease_methods(), lock_and_election_methods(), cluster_methods(),
                             health_methods(), user_and_role_methods()})
      all.insert(all.end(), more.begin(), more.end());
    return all;
  }();
  return rows;
}

std::optional<rpc_status> unimplemented(std::string_view path) {
  for (const auto& one : unserved_methods)
    if (path.starts_with(one.grpc_path) || path.starts_with(one.json_path))
      return rpc_status{rpc_code::unimplemented,
                        "troupe does not serve this method of etcd: " + std::string{one.instead}};
  return std::nullopt;
}

} // namespace troupe::net::etcd
