#pragma once

// Roles in etcd's terms and in troupe's.

#include "command/access.hpp"
#include "net/etcd/rpc.pb.h"

namespace troupe::net::etcd {

/// etcd's name for the role that may do everything, and for the user who must have it.
inline constexpr std::string_view root_name = "root";

/// Translates the names of roles. etcd's role `root` is troupe's built-in role `admin`, unless the listing
/// has a role `root` of its own; then no name is changed.
class role_names {
public:
  explicit role_names(const access_listing& listing);

  /// Returns troupe's name for a role that an etcd client has named. Throws bad_request for the empty name,
  /// and for `admin` while `root` stands for it: a script for etcd that makes a role of this name must not
  /// end up granting everything.
  std::string of_troupe(const std::string& name) const;
  /// Returns the name under which etcd's clients see a role of troupe.
  std::string of_etcd(const std::string& name) const;

private:
  bool renames_ = true;
};

/// Returns the range of keys that a permission of etcd covers. An empty `range_end` means the one key, and
/// otherwise a bound that is a single zero byte leaves that side open. Throws bad_request if the range is
/// empty.
key_ranges::range permitted_keys(const std::string& key, const std::string& range_end);

/// Adds the role's permissions for keys to the response, ascending by key. A readable and a writable range
/// with the same bounds appear as one, READWRITE. Permissions for the cluster are left out, since etcd has no
/// form for them.
void fill_permissions(etcdserverpb::AuthRoleGetResponse& to, const access_role& role);

} // namespace troupe::net::etcd
