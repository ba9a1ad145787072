#pragma once

// Runs one search_job at a time, with scratch space and caches of its own. It belongs to the indexer, which
// lends it to a search worker together with a job.

#include "actors/search/indexer_actor.hpp"
#include "actors/search/search_job.hpp"
#include "actors/search/turn_meter.hpp"
#include "search/engine/workspace.hpp"

namespace troupe {

class search_runner {
public:
  /// It asks `indexer` for its turns.
  search_runner(std::shared_ptr<const indexer_options> options, const indexer_actor& indexer)
      : options_(std::move(options)), meter_(indexer, options_->turns.further) {}

  /// Runs the job in turns, between which it blocks. If a search meets a value that cannot be read, the
  /// answer is a refusal.
  search_job_end run(const search_job& job);
  /// Runs the job without blocking, and gives up if it is not light (reader_turns::light).
  search_job_end run_if_light(const search_job& job);
  search::workspace& space() { return space_; }

private:
  search_job_end work_on(const search_job& job);

  std::shared_ptr<const indexer_options> options_;
  turn_meter meter_;
  search::workspace space_{{&meter_}};
};

/// Sends the answer of a job to its caller, if it has one.
template <class Self>
void send_answer(Self* self, const search_job& job, search_job_end& end) {
  if (!end.for_caller.answers.empty()) self->send(job.search->asked.sink, std::exchange(end.for_caller, {}));
}

} // namespace troupe
