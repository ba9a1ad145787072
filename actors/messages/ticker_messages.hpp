#pragma once

// What the receivers of ticks may tell the ticker. Local only.

#include "messages/local_message.hpp"

#include <caf/actor_addr.hpp>

namespace troupe {

/// Asks the ticker to send `receiver` its next tick within the shorter period (ticked::soon_every). It holds
/// for one tick. An actor sends it while it has work with deadlines.
struct tick_soon {
  caf::actor_addr receiver;
};

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::tick_soon)
