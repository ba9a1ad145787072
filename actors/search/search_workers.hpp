#pragma once

// The search workers of the indexer. One is started when all others are busy; index_gate bounds their number.

#include "actors/search/indexer_context.hpp"
#include "actors/search/search_worker_actor.hpp"

namespace troupe {

class search_workers {
public:
  explicit search_workers(indexer_context& context) : context_(context) {}

  /// Hands the job to an idle worker, and calls then(search_job_end&) on the indexer when it has ended. If
  /// the worker fails instead, its link ends the indexer, which the supervisor restarts a limited number of
  /// times before it stops the node.
  template <class Then>
  void run(search_job job, Then then) {
    const auto number = take_idle();
    context_.self()
        ->request(all_[number].actor, caf::infinite, std::move(job))
        .then([this, number, then = std::move(then)](search_job_end& end) {
          idle_.push_back(number);
          all_[number].has_worked = true;
          then(end);
        });
  }
  /// Asks the workers to trim their caches to equal shares of `bytes_max`, and updates
  /// indexer_context::cache_bytes from their answers. Skips those that are within their share and have had no
  /// job since the last call. Call it about once a second.
  void trim_caches_to(std::uint64_t bytes_max);

private:
  struct worker {
    search_worker_actor actor;
    bool has_worked = false; ///< since its caches were trimmed
    std::uint64_t cache_bytes = 0;
  };

  /// Returns the position in `all_` of the worker that became idle last, and marks it as busy. Starts a new
  /// worker if none is idle.
  std::size_t take_idle();

  indexer_context& context_;
  std::vector<worker> all_;
  std::vector<std::size_t> idle_; ///< the last one has the warmest caches
};

} // namespace troupe
