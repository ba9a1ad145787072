#pragma once

// Roles in etcd's terms and in troupe's.

#include "command/access.hpp"
#include "net/etcd/rpc.pb.h"

namespace troupe::net::etcd {

/// etcd's name for the role that may do everything, and for the user who must have it.
inline constexpr std::string_view root_name = "root";

/// etcd's role `root` is the built-in role `admin`, unless the cluster has a role `root` of its own.
class role_names {
public:
  explicit role_names(const access_listing& listing);

  /// Throws bad_request for the empty name, and for `admin`: a script for etcd that makes a role of this
  /// name must not end up granting everything.
  std::string of_troupe(const std::string& name) const;
  std::string of_etcd(const std::string& name) const;

private:
  bool renames_ = true;
};

/// The keys of a permission. Throws bad_request if it has none.
key_ranges::range permitted_keys(const std::string& key, const std::string& range_end);

/// Ascending by key. Permissions for the cluster have no place in them.
void fill_permissions(etcdserverpb::AuthRoleGetResponse& to, const access_role& role);

} // namespace troupe::net::etcd
