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

/// Converts a revision to etcd's numbering, which is one higher: an empty troupe is at revision 0, and an
/// empty etcd at 1, because 0 means "none" there.
constexpr std::int64_t to_etcd(revision_t revision) {
  return static_cast<std::int64_t>(revision.value) + 1;
}
/// Converts a revision of etcd to troupe's numbering. Precondition: it is positive.
constexpr revision_t from_etcd(std::int64_t revision) {
  return revision_t{static_cast<std::uint64_t>(revision - 1)};
}

constexpr std::int64_t to_etcd(lease_id lease) {
  return static_cast<std::int64_t>(lease.value);
}
/// Converts a lease id of etcd. A negative one becomes an id that no lease has.
constexpr lease_id lease_of(std::int64_t id) {
  return lease_id{static_cast<std::uint64_t>(id)};
}

/// Returns the exclusive end of the range that etcd writes as `key` and `range_end`. An empty `range_end`
/// means that one key. A single zero byte means no upper bound, for which the result is empty. If `range_end`
/// is not above `key`, returns `key`, which makes the range empty.
inline std::string end_of_range(const std::string& key, const std::string& range_end) {
  if (range_end.empty()) return {key.c_str(), key.size() + 1}; // with the zero byte
  if (range_end == std::string_view{"\0", 1}) return {};
  return std::max(key, range_end);
}

/// Copies a key with its metadata into `to`, with the revisions in etcd's numbering. If the value is empty or
/// `with_value` is false, a value that `to` already has is not cleared.
inline void fill(pb::KeyValue& to, const key_value& from, bool with_value = true) {
  to.set_key(from.key);
  to.set_create_revision(to_etcd(from.create_revision));
  to.set_mod_revision(to_etcd(from.mod_revision));
  to.set_version(static_cast<std::int64_t>(from.version));
  if (with_value && !from.value.empty()) to.set_value(from.value.view().data(), from.value.size());
  to.set_lease(to_etcd(from.lease));
}

/// Returns the numeric member id that etcd's clients see for a node's name. It is the name's FNV-1a hash, so
/// all nodes agree on it.
constexpr std::uint64_t member_id_of(std::string_view name) {
  return fnv1a(name);
}

} // namespace troupe::net::etcd
