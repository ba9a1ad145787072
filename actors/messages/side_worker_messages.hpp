#pragma once

// Messages of a side worker, which does the long jobs of an actor that others wait for. They stay within a
// node.

#include <caf/allowed_unsafe_message_type.hpp>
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

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::long_job)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::long_job_done)
