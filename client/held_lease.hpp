#pragma once

// A lease that renews itself; client::hold_lease() makes it.

#include "client/lease_clock.hpp"
#include "command/key_end.hpp"

#include <chrono>
#include <memory>
#include <string>

namespace troupe::client {

class client;
class lease_keeper;

/// Keys that are written with end() are deleted when this object is destroyed, or when the program ends or is
/// cut off from the cluster for as long as the lease lives. Must not outlive its client. Movable; the
/// const functions may be called from any thread. The copy in a child process after fork() is lost, and
/// revokes nothing.
class held_lease {
public:
  held_lease(held_lease&&) noexcept;
  /// Calls release().
  ~held_lease();
  held_lease& operator=(held_lease&&) = delete;

  lease_id id() const { return id_; }
  key_end end() const { return key_end::with(id_); }
  /// How long its keys certainly exist, if nobody deletes them. 0: the lease is lost, and stays so.
  std::chrono::milliseconds left() const;
  /// Whether the keys may be gone, because no renewal was confirmed for too long, or the lease does not
  /// exist.
  bool lost() const { return left().count() == 0; }

  /// Makes the lease lost, by the next renewal, when the key that was created at this revision is gone.
  void depend_on(std::string key, revision_t created);
  /// Revokes the lease, also if it is lost, and waits at most so long for that. The client goes on trying
  /// until its timeout.
  void release(std::chrono::milliseconds wait = std::chrono::seconds(1));

private:
  friend class client;
  held_lease(client& store, lease_id id, std::shared_ptr<lease_clock> clock,
             std::unique_ptr<lease_keeper> keeper);
  bool is_fork_copy() const;

  client* store_;
  lease_id id_;
  std::shared_ptr<lease_clock> clock_;   ///< null: moved from
  std::unique_ptr<lease_keeper> keeper_; ///< null: released, or moved from
  unsigned made_after_forks_;
};

} // namespace troupe::client
