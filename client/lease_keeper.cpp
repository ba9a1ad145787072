#include "client/lease_keeper.hpp"

#include "client/clock.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace troupe::client {

namespace {

struct keeper_state {
  static inline const char* name = "lease_keeper";
  store_actor store;
  lease_id lease;
  std::shared_ptr<lease_clock> clock;
};
using keeper_pointer = caf::stateful_actor<keeper_state>*;

void continue_in(keeper_pointer self, std::int64_t pause_ms) {
  if (self->state.clock->left_ms(now_ms()) == 0) return self->quit();
  self->delayed_send(self, std::chrono::milliseconds(pause_ms), caf::tick_atom_v);
}

void renew(keeper_pointer self) {
  auto& s = self->state;
  const auto retry_ms = std::clamp<std::int64_t>(s.clock->ttl_ms() / 15, 1, 1'000);
  const auto sent_ms = now_ms();
  self->request(s.store, caf::infinite,
                renew_request{{s.lease}, std::chrono::milliseconds(s.clock->left_ms(sent_ms))})
      .then(
          [=](const query_result& renewed) {
            if (renewed.leases.empty())
              self->state.clock->give_up();
            else
              self->state.clock->renewed(sent_ms, now_ms());
            continue_in(self, self->state.clock->pause_ms(now_ms()));
          },
          [=](const caf::error&) { continue_in(self, retry_ms); });
}

caf::behavior keep(keeper_pointer self, store_actor store, lease_id lease,
                   std::shared_ptr<lease_clock> clock) {
  self->state.store = std::move(store);
  self->state.lease = lease;
  self->state.clock = std::move(clock);
  continue_in(self, self->state.clock->pause_ms(now_ms()));
  return {[=](caf::tick_atom) { renew(self); }};
}

} // namespace

caf::actor spawn_lease_keeper(caf::actor_system& system, store_actor store, lease_id lease,
                              std::shared_ptr<lease_clock> clock) {
  return system.spawn(keep, std::move(store), lease, std::move(clock));
}

} // namespace troupe::client
