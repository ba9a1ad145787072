#pragma once

// Runs one search at a time in an index that it can only read. It has a thread of its own.

#include "actors/search/search_runner.hpp"

namespace troupe {

/// Only the worker may use the runner until it has answered.
struct lent_search {
  search_job job;
  std::shared_ptr<search_runner> runner;
};

using search_worker_actor = caf::typed_actor<
    // from the indexer
    caf::replies_to<lent_search>::with<search_job_end>>;

struct search_worker_state {
  static inline const char* name = "search_worker";
};
using search_worker_pointer = search_worker_actor::stateful_pointer<search_worker_state>;

search_worker_actor::behavior_type search_worker_behavior(search_worker_pointer self,
                                                          const std::function<void()>& on_thread);

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::lent_search)
TROUPE_LOCAL_MESSAGE(troupe::search_job_end)
