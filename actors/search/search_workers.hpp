#pragma once

// The search workers of the indexer, each with a runner. One is started when all others are busy; index_gate
// bounds their number. A light search needs no worker: the indexer runs it with the runner of an idle one.

#include "actors/search/indexer_context.hpp"
#include "actors/search/search_worker_actor.hpp"

namespace troupe {

class search_workers {
public:
  using continuation = std::function<void(search_job_end&)>;

  explicit search_workers(indexer_context& context) : context_(context) {}

  /// Runs the job, and calls `then` on the indexer when it has ended, which may be at once. `is_alone` says
  /// that no other work waits for the indexer. If a worker fails, its link ends the indexer, which the
  /// supervisor restarts a limited number of times before it stops the node.
  void run(search_job job, bool is_alone, continuation then);
  /// Trims the caches of the runners to equal shares of `bytes_max`, those of busy ones when their jobs end.
  /// Also updates indexer_context::cache_bytes, and passes on their requests for ordered indexes. Call it
  /// about once a second.
  void trim_caches_to(std::uint64_t bytes_max);

private:
  /// The work on a search that turns out not to be light is lost. So the indexer tries only after so many
  /// light ones in a row.
  static constexpr std::size_t light_in_a_row_min = 4;

  struct worker {
    search_worker_actor actor;
    std::shared_ptr<search_runner> runner;
    bool has_worked = false; ///< since its caches were trimmed
    std::uint64_t cache_bytes = 0;
    std::optional<std::uint64_t> trim_to = {}; ///< as soon as it is idle
  };

  /// Runs the job on the indexer's side if that is promising. Returns nothing if a worker has to.
  std::optional<search_job_end> try_in_place(const search_job& job);
  /// Returns the position in `all_` of the worker that became idle last, and marks it as busy. Starts a new
  /// worker if none is idle.
  std::size_t take_idle();
  void trim_if_due(worker& idle);

  indexer_context& context_;
  std::vector<worker> all_;
  std::vector<std::size_t> idle_; ///< the last one has the warmest caches
  std::size_t light_in_a_row_ = 0;
};

} // namespace troupe
