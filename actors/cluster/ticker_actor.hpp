#pragma once

// The ticker passes the node's ticks on to the actors that need the time. Tests leave it out and send ticks
// themselves.

#include "actors/messages/ticker_messages.hpp"
#include "messages/tick.hpp"

#include <caf/all.hpp>

#include <cstdint>
#include <vector>

namespace troupe {

/// An actor that gets a tick every `every` periods.
struct ticked {
  caf::actor receiver;
  std::uint64_t every = 1;
  std::uint64_t soon_every = 1; ///< in its place, for one tick after tick_soon
  bool soon = true; ///< at first, since a new list forgets who has asked, and a new actor cannot ask yet
};

/// Replaces the list of actors, after one of them was restarted.
struct tick_these {
  std::vector<ticked> actors;
};

struct ticker_state {
  static inline const char* name = "ticker";
  std::vector<ticked> actors;
  std::uint64_t count = 0;
};

/// Understands tick, tick_soon and tick_these.
caf::behavior ticker_behavior(caf::stateful_actor<ticker_state>* self, std::vector<ticked> actors);

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::tick_these)
