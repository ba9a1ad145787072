#pragma once

// Keeps a collection equal to a table or view of PostgreSQL, through outages of either side.

#include "client/client.hpp"
#include "client/follow/connection.hpp"
#include "client/follow/options.hpp"

#include <atomic>

namespace troupe::follow {

/// The arguments must outlive it.
class follower {
public:
  follower(client::client& store, const options& given, const observer& user)
      : store_(store), given_(given), user_(user) {}

  /// Returns only for a failure that does not pass by itself, or if a side cannot be used at the start.
  failure run();
  /// Gives up the lock, so that another follower need not wait for its end. Any thread may call it, just
  /// before the process exits.
  void hand_over();

private:
  /// Takes the lock, and follows until something fails. Sets `reached` to the position that is stored then.
  failure run_session(std::optional<std::uint64_t>& reached);

  client::client& store_;
  const options& given_;
  const observer& user_;
  std::atomic<std::uint64_t> lease_ = 0; ///< of the lock; 0: it is not held
};

/// Drops the slot and the publication. Returns their name, and whether there was any of them.
result<std::pair<std::string, bool>> remove_slot(const options& given);

} // namespace troupe::follow
