#pragma once

// Does long jobs on a thread of its own. The actor that it works for stays on the actor loop, where small
// requests need no further wake-up (decision 31).

#include "actors/messages/side_worker_messages.hpp"

#include <caf/all.hpp>

namespace troupe {

struct side_worker_state {
  static inline const char* name = "side_worker";
};
using side_worker_pointer = side_worker_actor::stateful_pointer<side_worker_state>;

/// Runs each long_job to its end, one at a time, and answers it with long_job_done.
side_worker_actor::behavior_type side_worker_behavior(side_worker_pointer self);

} // namespace troupe
