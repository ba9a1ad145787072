#pragma once

// Runs one search at a time in an index that it can only read. It has a thread, scratch space and caches of
// its own.

#include "actors/search/indexer_actor.hpp"
#include "actors/search/search_job.hpp"
#include "actors/search/turn_meter.hpp"
#include "search/engine/workspace.hpp"

namespace troupe {

/// Asks a worker to trim its caches with workspace::trim().
struct trim_caches {
  std::uint64_t bytes_max = 0;
};

struct trimmed_caches {
  std::uint64_t bytes = 0; ///< that stay
  std::vector<search::index_requests> requests;
};

using search_worker_actor = caf::typed_actor<
    // from the indexer
    caf::replies_to<search_job>::with<search_job_end>, caf::replies_to<trim_caches>::with<trimmed_caches>>;

struct search_worker_state {
  static inline const char* name = "search_worker";
  std::optional<turn_meter> meter;
  search::workspace space;
};
using search_worker_pointer = search_worker_actor::stateful_pointer<search_worker_state>;

/// Returns the behavior of a search worker, which asks `indexer` for its turns. If a search meets a value
/// that cannot be read, the worker refuses that search and goes on.
search_worker_actor::behavior_type
search_worker_behavior(search_worker_pointer self, const std::shared_ptr<const indexer_options>& options,
                       const indexer_actor& indexer);

} // namespace troupe

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::search_job)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::search_job_end)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::trim_caches)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::trimmed_caches)
