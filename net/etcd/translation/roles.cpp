#include "net/etcd/translation/roles.hpp"

#include "command/role_keys.hpp"
#include "net/etcd/translation/errors.hpp"
#include "net/etcd/translation/values.hpp"

#include <algorithm>
#include <map>

namespace troupe::net::etcd {

namespace {

/// etcd has no empty key, and writes this for "from the first key" and for "up to the last".
constexpr std::string_view open_bound{"\0", 1};

} // namespace

role_names::role_names(const access_listing& listing)
    : renames_(std::ranges::count(listing.roles, root_name, &access_role::name) == 0) {}

std::string role_names::of_troupe(const std::string& name) const {
  if (name.empty()) throw bad_request{errors::no_role};
  if (renames_ && name == admin_name)
    throw bad_request{{rpc_code::invalid_argument,
                       "the role name \"admin\" is reserved: use \"root\" for the "
                       "role that may do everything, or choose another name"}};
  return renames_ && name == root_name ? std::string{admin_name} : name;
}

std::string role_names::of_etcd(const std::string& name) const {
  return renames_ && name == admin_name ? std::string{root_name} : name;
}

key_ranges::range permitted_keys(const std::string& key, const std::string& range_end) {
  if (range_end.empty() ? key.empty() : range_end != open_bound && range_end <= key)
    throw bad_request{errors::invalid_auth_management};
  return {key == open_bound && !range_end.empty() ? std::string{} : key, end_of_range(key, range_end)};
}

void fill_permissions(pb::AuthRoleGetResponse& to, const access_role& role) {
  std::map<std::pair<std::string, std::string>, pb::Permission::Type> types;
  for (auto& [start, end] : readable_ranges(role))
    types[{start, end}] = pb::Permission::READ;
  for (auto& [start, end] : writable_ranges(role)) {
    auto& type = types.try_emplace({start, end}, pb::Permission::WRITE).first->second;
    if (type == pb::Permission::READ) type = pb::Permission::READWRITE;
  }
  for (const auto& [keys, type] : types) {
    const auto& [start, end] = keys;
    auto& one = *to.add_perm();
    one.set_permtype(type);
    one.set_key(start.empty() ? std::string{open_bound} : start);
    if (end != start + '\0') one.set_range_end(end.empty() ? std::string{open_bound} : end);
  }
}

} // namespace troupe::net::etcd
