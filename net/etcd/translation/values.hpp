#pragma once

// Revisions, ranges, leases and keys in etcd's terms and in troupe's.

#include "base/fnv1a.hpp"
#include "command/key_value.hpp"
#include "net/etcd/rpc.pb.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::net::etcd {

namespace pb = etcdserverpb;

/// The release of etcd whose behaviour clients may expect. kubeadm requires a recent one.
inline constexpr std::string_view server_version = "3.5.30";
inline constexpr std::string_view cluster_version = "3.5.0";

/// An empty troupe is at revision 0 and an empty etcd at 1, where 0 means "none".
constexpr std::int64_t to_etcd(revision_t revision) {
  return static_cast<std::int64_t>(revision.value) + 1;
}
/// Precondition: the revision is positive.
constexpr revision_t from_etcd(std::int64_t revision) {
  return revision_t{static_cast<std::uint64_t>(revision - 1)};
}

constexpr std::int64_t to_etcd(lease_id lease) {
  return static_cast<std::int64_t>(lease.value);
}
/// No lease has the id that a negative number becomes.
constexpr lease_id lease_of(std::int64_t id) {
  return lease_id{static_cast<std::uint64_t>(id)};
}

/// The end of the range as troupe has it: exclusive, and empty for none.
inline std::string end_of_range(const std::string& key, const std::string& range_end) {
  if (range_end.empty()) return {key.c_str(), key.size() + 1}; // with the zero byte
  if (range_end == std::string_view{"\0", 1}) return {};
  return std::max(key, range_end);
}

inline void fill(pb::KeyValue& to, const key_value& from, bool with_value = true) {
  to.set_key(from.key);
  to.set_create_revision(to_etcd(from.create_revision));
  to.set_mod_revision(to_etcd(from.mod_revision));
  to.set_version(static_cast<std::int64_t>(from.version));
  if (with_value && !from.value.empty()) to.set_value(from.value.view().data(), from.value.size());
  to.set_lease(to_etcd(from.lease));
}

/// etcd numbers its members. All nodes derive the same number from a name (FNV-1a).
constexpr std::uint64_t member_id_of(std::string_view name) {
  return fnv1a(name);
}

} // namespace troupe::net::etcd
