#include "client/lease_keeper.hpp"

#include "client/clock.hpp"
#include "client/request_calls.hpp"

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
  std::string key; ///< that the lease depends on; empty: none
  revision_t created;
};
using keeper_pointer = caf::stateful_actor<keeper_state>*;

void continue_in(keeper_pointer self, std::int64_t pause_ms) {
  if (self->state.clock->left_ms(now_ms()) == 0) return self->quit();
  self->delayed_send(self, std::chrono::milliseconds(pause_ms), caf::tick_atom_v);
}

void retry_soon(keeper_pointer self) {
  continue_in(self, std::clamp<std::int64_t>(self->state.clock->ttl_ms() / 15, 1, 1'000));
}

void conclude(keeper_pointer self, bool alive, std::int64_t sent_ms) {
  auto& clock = *self->state.clock;
  if (alive)
    clock.renewed(sent_ms, now_ms());
  else
    clock.give_up();
  continue_in(self, clock.pause_ms(now_ms()));
}

/// The renewal that left at `sent_ms` counts only if the key is still there.
void check_key(keeper_pointer self, std::int64_t sent_ms) {
  auto& s = self->state;
  call read{.body = read_request{get_query{s.key, {}}},
            .timeout_max_ms = std::max<std::int64_t>(1, s.clock->left_ms(now_ms()))};
  self->request(s.store, caf::infinite, std::move(read))
      .then(
          [=](call_answer& a) {
            const auto key = done_of<get_done>(std::move(a.result));
            if (!key) return retry_soon(self);
            conclude(self, key->found && key->found->create_revision == self->state.created, sent_ms);
          },
          [=](const caf::error&) { retry_soon(self); });
}

void renew(keeper_pointer self) {
  auto& s = self->state;
  const auto sent_ms = now_ms();
  self->request(s.store, caf::infinite,
                renew_request{{s.lease}, std::chrono::milliseconds(s.clock->left_ms(sent_ms))})
      .then(
          [=](const query_result& renewed) {
            const bool alive = !renewed.leases.empty();
            if (alive && !self->state.key.empty()) return check_key(self, sent_ms);
            conclude(self, alive, sent_ms);
          },
          [=](const caf::error&) { retry_soon(self); });
}

caf::behavior keep(keeper_pointer self, store_actor store, lease_id lease,
                   std::shared_ptr<lease_clock> clock) {
  self->state.store = std::move(store);
  self->state.lease = lease;
  self->state.clock = std::move(clock);
  continue_in(self, self->state.clock->pause_ms(now_ms()));
  return {[=](caf::tick_atom) { renew(self); },
          [=](std::string& key, std::uint64_t created) {
            self->state.key = std::move(key);
            self->state.created = revision_t{created};
          }};
}

} // namespace

lease_keeper::lease_keeper(caf::actor_system& system, store_actor store, lease_id lease,
                           std::shared_ptr<lease_clock> clock)
    : actor_(system.spawn(keep, std::move(store), lease, std::move(clock))) {}

lease_keeper::~lease_keeper() {
  caf::anon_send_exit(actor_, caf::exit_reason::user_shutdown);
}

void lease_keeper::depend_on(std::string key, revision_t created) {
  caf::anon_send(actor_, std::move(key), created.value);
}

} // namespace troupe::client
