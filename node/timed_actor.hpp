#pragma once

// Spawns actors whose turns are timed, without their knowing.

#include "messages/turn_times.hpp"
#include "node/borrowing_actor.hpp"

#include <caf/all.hpp>

#include <utility>

namespace troupe {

/// A turn on the actor loop is all that the actor does before another may run. On a thread of its own it is
/// one message.
template <class Actor>
class timed_actor final : public borrowing_actor<Actor> {
public:
  timed_actor(caf::actor_config& config, turn_record* record, light_messages light)
      : borrowing_actor<Actor>(config, light), record_(record) {}

  caf::resumable::resume_result resume(caf::execution_unit* unit, std::size_t messages_max) override {
    const timed_turn turn{record_};
    return Actor::resume(unit, this->getf(caf::abstract_actor::is_detached_flag) ? 1 : messages_max);
  }

private:
  turn_record* record_;
};

/// As caf::actor_system::spawn() for a function. The record has to live as long as the actor.
template <class Behavior, class... Arguments>
caf::infer_handle_from_fun_t<Behavior> spawn_timed(caf::actor_system& system, turn_record& record,
                                                   bool has_own_thread, light_messages light,
                                                   Behavior behavior, Arguments&&... arguments) {
  using actor = caf::infer_impl_from_fun_t<Behavior>;
  caf::actor_config config;
  if (has_own_thread) config.flags |= caf::abstract_actor::is_detached_flag;
  config.init_fun =
      caf::detail::init_fun_factory<actor, Behavior>{}(behavior, std::forward<Arguments>(arguments)...);
  return system.spawn_class<timed_actor<actor>, caf::no_spawn_options>(config, &record, light);
}

} // namespace troupe
