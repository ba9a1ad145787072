#include "actors/cluster/ticker_actor.hpp"

#include <utility>

namespace troupe {

caf::behavior ticker_behavior(caf::stateful_actor<ticker_state>* self, std::vector<ticked> actors) {
  auto& s = self->state;
  s.actors = std::move(actors);
  return {
      [&s](tick_these& changed) { s.actors = std::move(changed.actors); },
      [&s](const tick_soon& asked) {
        for (auto& t : s.actors)
          if (t.receiver.address() == asked.receiver) t.soon = true;
      },
      [self, &s](const tick& now) {
        const auto message = caf::make_message(now);
        for (auto& t : s.actors) {
          if (s.count % (t.soon ? t.soon_every : t.every) != 0) continue;
          t.soon = false;
          self->send(t.receiver, message);
        }
        ++s.count;
      },
  };
}

} // namespace troupe
