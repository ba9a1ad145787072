#include "client/held_lease.hpp"

#include "client/client.hpp"
#include "client/clock.hpp"
#include "client/forks.hpp"
#include "client/lease_keeper.hpp"

namespace troupe::client {

held_lease::held_lease(client& store, lease_id id, std::shared_ptr<lease_clock> clock,
                       std::unique_ptr<lease_keeper> keeper)
    : store_(&store), id_(id), clock_(std::move(clock)), keeper_(std::move(keeper)),
      made_after_forks_(count_forks()) {}

held_lease::held_lease(held_lease&&) noexcept = default;

held_lease::~held_lease() {
  release();
}

void held_lease::release(std::chrono::milliseconds wait) {
  // The keeper's copy in a child process could wait for a mutex that a thread of the parent held.
  if (is_fork_copy()) static_cast<void>(keeper_.release());
  if (!keeper_) return;
  keeper_.reset();
  // Before the revocation, which lets the next holder in.
  clock_->give_up();
  // Also if it is lost: after an outage the cluster gives every lease its full TTL again.
  store_->let_go(id_, wait);
}

void held_lease::depend_on(std::string key, revision_t created) {
  if (keeper_ && !is_fork_copy()) keeper_->depend_on(std::move(key), created);
}

std::chrono::milliseconds held_lease::left() const {
  return std::chrono::milliseconds(is_fork_copy() ? 0 : clock_->left_ms(now_ms()));
}

bool held_lease::is_fork_copy() const {
  return made_after_forks_ != count_forks();
}

} // namespace troupe::client
