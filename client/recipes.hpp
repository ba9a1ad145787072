#pragma once

// Locks, elections of a leader, and rate limits, made of leases, watches and transactions. The Python client
// uses the same keys, so programs of both share them.

#include "client/client.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace troupe::client {

struct lock_options {
  /// How long others wait for the lock when this program ends without releasing it.
  std::chrono::milliseconds ttl{10'000};
  /// How long to wait for the lock; nullopt: as long as it takes. Outages of a cluster that the client has
  /// reached before are waited for, too. It also bounds each request, but leaves it at least a second.
  std::optional<std::chrono::milliseconds> wait = {};
  /// Shown to others, as the value of the key. Empty: the host and the process.
  std::string value = {};
  /// Is asked ten times a second while others have the lock, and after each request that fails. True ends the
  /// wait with failure_kind::conflict.
  std::function<bool()> gives_up = {};
};

/// A lock that this program holds until the object is destroyed, or until it is lost.
class held_lock {
public:
  held_lock(held_lease lease, std::string key, revision_t token)
      : lease_(std::move(lease)), key_(std::move(key)), token_(token) {}

  /// Whether somebody else may have the lock by now: no renewal of the lease was confirmed for too long, or
  /// the last one found the key deleted or the cluster replaced. Always true in a child process after fork().
  bool lost() const { return lease_.lost(); }
  /// The fencing number: later holders have larger ones, so a resource can refuse what an earlier holder
  /// still sends. It is the revision at which this program asked for the lock.
  revision_t token() const { return token_; }
  /// For transaction::compares: the transaction is applied only while this program has the lock.
  compare still_held() const;
  const held_lease& lease() const { return lease_; }

private:
  held_lease lease_;
  std::string key_;
  revision_t token_;
};

/// Waits until nobody who asked before has the lock. failure_kind::conflict: others had it for all of
/// lock_options::wait. failure_kind::unavailable: the cluster did not serve at the end of that time. Each
/// call asks for itself, so threads of one program exclude each other, too.
result<held_lock> take_lock(client& store, const std::string& name, const lock_options& options = {});

/// Waits until this program leads, and does so until the result is destroyed or lost. leader_of() returns
/// `value`, such as the address of this program.
result<held_lock> become_leader(client& store, const std::string& name, std::string value,
                                lock_options options = {});
/// The value of the present leader; nullopt: nobody leads.
result<std::optional<std::string>> leader_of(client& store, const std::string& name);

/// Whether this is one of the first `limit` calls for `name` within the time `per`, which the first one
/// begins. The count is the key "rate/NAME", which ends after that time, also if somebody has written it
/// without a TTL.
result<bool> within_rate(client& store, const std::string& name, std::uint64_t limit,
                         std::chrono::milliseconds per);

} // namespace troupe::client
