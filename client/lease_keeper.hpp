#pragma once

// Renews a lease until it is lost or this object is destroyed.

#include "client/lease_clock.hpp"
#include "client/store_actor.hpp"

#include <caf/actor.hpp>

#include <memory>
#include <string>

namespace troupe::client {

/// Owns an event-based actor, which renews every third of the lease's TTL, and notes that in `clock`.
class lease_keeper {
public:
  lease_keeper(caf::actor_system& system, store_actor store, lease_id lease,
               std::shared_ptr<lease_clock> clock);
  ~lease_keeper();
  lease_keeper(const lease_keeper&) = delete;
  lease_keeper& operator=(const lease_keeper&) = delete;

  /// See held_lease::depend_on().
  void depend_on(std::string key, revision_t created);

private:
  caf::actor actor_;
};

} // namespace troupe::client
