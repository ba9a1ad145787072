#pragma once

// Messages of a side worker, which does the long jobs of an actor that others wait for. They stay within a
// node.

#include "messages/local_message.hpp"

#include <caf/typed_actor.hpp>

#include <functional>

namespace troupe {

/// Asks the side worker to call `run` on its thread, and to answer with long_job_done. `run` must send no
/// message, and the sender must not touch the data that it uses until the answer has come.
struct long_job {
  std::function<void()> run;
};
struct long_job_done {};

using side_worker_actor = caf::typed_actor<
    // from storage, a client endpoint or the indexer
    caf::replies_to<long_job>::with<long_job_done>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::long_job)
TROUPE_LOCAL_MESSAGE(troupe::long_job_done)
