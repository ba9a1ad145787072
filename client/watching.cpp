#include "client/watching.hpp"

#include "client/request_calls.hpp"
#include "client/watch_chain.hpp"

#include <caf/all.hpp>

#include <chrono>
#include <optional>
#include <utility>

namespace troupe::client {

namespace {

struct watch_state {
  static inline const char* name = "watch";
  store_actor store;
  caf::actor receiver;
  std::optional<watch_chain> chain;
};
using watch_pointer = caf::stateful_actor<watch_state>*;

void take_step(watch_pointer self);

/// Goes on when the receiver has handled the message.
template <class Message>
void tell_and_wait(watch_pointer self, const Message& message) {
  self->request(self->state.receiver, caf::infinite, message)
      .then([=] { take_step(self); }, [=](caf::error& why) { self->quit(std::move(why)); });
}

void pass_on(watch_pointer self, watch_result&& answer, cluster_id cluster) {
  auto& chain = *self->state.chain;
  auto events = chain.receive(std::move(answer), cluster);
  if (!events) {
    if (events.error().kind == failure_kind::compacted)
      return tell_and_wait(self, watch_compacted{*chain.revision()});
    return self->quit(make_error(std::move(events).error()));
  }
  if (!*events || (*events)->empty()) return take_step(self);
  const auto& all = **events;
  for (std::size_t i = 0; i + 1 < all.size(); ++i)
    self->send(self->state.receiver, all[i]);
  tell_and_wait(self, all.back());
}

void take_step(watch_pointer self) {
  auto& s = self->state;
  self->request(s.store, caf::infinite, call{.body = s.chain->next(), .cluster = s.chain->cluster()})
      .then(
          [=](call_answer& a) {
            auto answer = done_of<watch_result>(std::move(a.result));
            if (answer) return pass_on(self, *std::move(answer), a.cluster);
            if (!self->state.chain->outlives(answer.error())) return self->quit(make_error(answer.error()));
            self->delayed_send(self, watch_chain::retry_after, caf::tick_atom_v);
          },
          [=](caf::error& error) { self->quit(std::move(error)); });
}

caf::behavior watch(watch_pointer self, store_actor store, watch_keys what, caf::actor receiver) {
  auto& s = self->state;
  s.store = std::move(store);
  s.receiver = std::move(receiver);
  s.chain.emplace(std::move(what));
  self->monitor(s.receiver);
  self->set_down_handler([=](const caf::down_msg&) { self->quit(); });
  take_step(self);
  return {[=](caf::tick_atom) { take_step(self); }};
}

} // namespace

caf::actor spawn_watch(caf::actor_system& system, store_actor store, watch_keys what,
                       const watch_receiver& receiver) {
  return spawn_watch(system, std::move(store), std::move(what), caf::actor_cast<caf::actor>(receiver));
}

caf::actor spawn_watch(caf::actor_system& system, store_actor store, watch_keys what,
                       const caf::actor& receiver) {
  return system.spawn(watch, std::move(store), std::move(what), receiver);
}

} // namespace troupe::client
