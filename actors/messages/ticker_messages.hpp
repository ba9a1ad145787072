#pragma once

// What the receivers of ticks may tell the ticker. Local only.

#include <caf/actor_addr.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

namespace troupe {

/// Asks the ticker to send `receiver` its next tick within the shorter period (ticked::soon_every). It holds
/// for one tick. An actor sends it while it has work with deadlines.
struct tick_soon {
  caf::actor_addr receiver;
};

} // namespace troupe

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::tick_soon)
