#pragma once

// Keys that end by themselves: after a time, or together with a lease. Part of feature level 6.
//
// A key is there until an entry of the log removes it (expire_keys), so reads, compares and searches look at
// no clock. docs/reference/guarantees.md, "Key expiry", says what clients may rely on.

#include "base/archive_error.hpp"
#include "base/ids.hpp"
#include "command/limits.hpp"

#include <cstdint>
#include <vector>

namespace troupe {

/// What a write says about the end of its key.
struct key_end {
  enum class kind : std::uint8_t {
    never = 0, ///< the key lasts until it is deleted
    keep = 1,  ///< the end that the key has; a put of an absent key is refused
    after = 2, ///< `ttl_ms` milliseconds of log time after the entry
    lease = 3, ///< the end of `lease`
  };
  kind when = kind::never;
  std::int64_t ttl_ms = 0; ///< 1 to limits::ttl_ms_max
  lease_id lease;          ///< 1 to limits::lease_id_max

  static constexpr key_end kept() { return {kind::keep, 0, {}}; }
  static constexpr key_end after(std::int64_t ttl_ms) { return {kind::after, ttl_ms, {}}; }
  static constexpr key_end with(lease_id lease) { return {kind::lease, 0, lease}; }

  friend bool operator==(const key_end&, const key_end&) = default;
};

constexpr bool is_valid(key_end::kind v) {
  return v <= key_end::kind::lease;
}

template <class Archive>
void serialize_ttl(Archive& ar, std::int64_t& ttl_ms) {
  ar& ttl_ms;
  if constexpr (Archive::is_loading::value)
    if (ttl_ms < 1 || ttl_ms > limits::ttl_ms_max) throw archive_error("time to live out of range");
}
/// The id of a lease that exists, or is to.
template <class Archive>
void serialize_lease(Archive& ar, lease_id& id) {
  ar& id;
  if constexpr (Archive::is_loading::value)
    if (!id || id.value > limits::lease_id_max) throw archive_error("id of a lease out of range");
}
template <class Archive>
void serialize(Archive& ar, key_end& v, unsigned) {
  ar& v.when;
  if (v.when == key_end::kind::after) serialize_ttl(ar, v.ttl_ms);
  if (v.when == key_end::kind::lease) serialize_lease(ar, v.lease);
}

/// Creates a lease. Keys can be written to end with it. It ends when its holder has not renewed it for
/// `ttl_ms`, or revokes it.
struct grant_lease {
  lease_id id; ///< 0: the cluster chooses one
  std::int64_t ttl_ms = 0;
  /// While it has keys, whoever may write them all may use it as its owner does. Part of feature level 18.
  bool shared = false;

  friend bool operator==(const grant_lease&, const grant_lease&) = default;
};

/// Ends a lease, and deletes its keys at one revision.
struct revoke_lease {
  lease_id id;

  friend bool operator==(const revoke_lease&, const revoke_lease&) = default;
};

/// Removes keys whose end has come, at one revision: those of `leases`, in this order, then others by their
/// end. Ends after at least one lease or key when `keys_max` are removed. Only the leader proposes it.
struct expire_keys {
  std::vector<lease_id>
      leases;                ///< that were not renewed in time; those that are gone already are passed over
  std::int64_t until_ms = 0; ///< log time: keys with a later end stay
  std::uint32_t keys_max = 0;
  /// The leader knew the leases up to this entry. One that a later entry granted has only the number of the
  /// lease that is meant, and stays.
  index_t granted_until{UINT64_MAX};

  friend bool operator==(const expire_keys&, const expire_keys&) = default;
};

/// Answers grant_lease and revoke_lease.
struct lease_result {
  lease_id id;
  std::uint64_t keys = 0; ///< that were deleted with it

  friend bool operator==(const lease_result&, const lease_result&) = default;
};

struct lease_status {
  lease_id id;
  std::int64_t ttl_ms = 0;
  std::uint64_t keys = 0; ///< that hang on it
  /// Until it expires unless it is renewed, at least 0; -1: unknown. Part of feature level 9.
  std::int64_t left_ms = -1;

  friend bool operator==(const lease_status&, const lease_status&) = default;
};

} // namespace troupe
