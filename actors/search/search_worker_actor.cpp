#include "actors/search/search_worker_actor.hpp"

#include "actors/unreadable_value.hpp"
#include "command/several_searches.hpp"
#include "search/engine/catalog_listing.hpp"
#include "search/engine/catalog_search.hpp"

namespace troupe {

namespace {

search_job_end run_job(search_worker_pointer self, const indexer_options& options,
                       const search_job& job) try {
  auto& s = self->state;
  const auto& asked = job.search->asked;
  search_job_end end;
  if (asked.listing) {
    end.listing = list_collections(*job.index, *asked.listing, job.readable, job.sees_all_collections,
                                   s.space.pacing());
    return end;
  }
  if (job.mistyped_of) {
    end.mistyped =
        mistyped_words(*job.index, search_at(asked.request, *job.mistyped_of), &job.readable, &s.space);
    return end;
  }
  auto found = run_searches(
      job, s.space, [&s] { return s.meter->now(); }, end.all_hits);
  const bool is_ok = found.code == search_outcome::ok;
  for (std::size_t i = 0; is_ok && i < search_count(asked.request); ++i)
    options.observe(search_at(asked.request, i).mode, static_cast<double>(search_at(found, i).took_us) / 1e6);
  if (is_ok && (job.page || asked.request.paged)) {
    end.page = std::move(found);
  } else {
    answer_batch one;
    one.answers.push_back({asked.id, std::move(found)});
    self->send(asked.sink, std::move(one));
  }
  return end;
} catch (const unreadable_value& why) {
  self->send(job.search->asked.sink, answer_batch{{answer{job.search->asked.id, refusal_for(why)}}});
  return {};
}

} // namespace

search_worker_actor::behavior_type
search_worker_behavior(search_worker_pointer self, const std::shared_ptr<const indexer_options>& options,
                       const indexer_actor& indexer) {
  options->on_thread();
  auto& meter = self->state.meter.emplace(indexer, options->turns.further);
  self->state.space = search::workspace{{&meter}};
  return {
      [self, options, &meter](const search_job& job) {
        search_job_end end{true};
        meter.run(job.reader, job.is_slow ? options->turns.further : options->turns.first,
                  [&] { end = run_job(self, *options, job); });
        return end;
      },
      [self](trim_caches room) {
        auto requests = self->state.space.take_requests();
        return trimmed_caches{self->state.space.trim(room.bytes_max), std::move(requests)};
      },
  };
}

} // namespace troupe
