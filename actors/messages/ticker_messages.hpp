#pragma once

// What the receivers of ticks may tell the ticker. Local only.

#include <caf/actor_addr.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

namespace troupe {

/// From an actor that has work with deadlines: its next tick comes after its shorter period.
struct tick_soon {
  caf::actor_addr receiver;
};

} // namespace troupe

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::tick_soon)
