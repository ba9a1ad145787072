#include "actors/side_worker_actor.hpp"

namespace troupe {

side_worker_actor::behavior_type side_worker_behavior(side_worker_pointer /*self*/) {
  return {[](const long_job& job) {
    job.run();
    return long_job_done{};
  }};
}

} // namespace troupe
