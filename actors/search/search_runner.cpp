#include "actors/search/search_runner.hpp"

#include "actors/unreadable_value.hpp"
#include "command/several_searches.hpp"
#include "search/engine/catalog_listing.hpp"
#include "search/engine/catalog_search.hpp"

namespace troupe {

search_job_end search_runner::run(const search_job& job) {
  const auto& turns = options_->turns;
  search_job_end end{true};
  meter_.run(job.reader, job.is_slow ? turns.further : turns.first, [&] { end = work_on(job); });
  end.is_light = !end.gave_up && meter_.has_spent_less_than(turns.light);
  return end;
}

search_job_end search_runner::run_if_light(const search_job& job) {
  search_job_end end{true};
  end.is_light = meter_.run_in_one_turn(options_->turns.light, [&] { end = work_on(job); });
  return end;
}

search_job_end search_runner::work_on(const search_job& job) try {
  const auto& asked = job.search->asked;
  search_job_end end;
  if (asked.listing) {
    end.listing =
        list_collections(*job.index, *asked.listing, job.readable, job.sees_all_collections, space_.pacing());
    return end;
  }
  if (job.mistyped_of) {
    end.mistyped =
        mistyped_words(*job.index, search_at(asked.request, *job.mistyped_of), &job.readable, &space_);
    return end;
  }
  auto found = run_searches(
      job, space_, [this] { return meter_.now(); }, end.all_hits);
  const bool is_ok = found.code == search_outcome::ok;
  for (std::size_t i = 0; is_ok && i < search_count(asked.request); ++i)
    options_->observe(search_at(asked.request, i).mode,
                      static_cast<double>(search_at(found, i).took_us) / 1e6);
  if (is_ok && (job.page || asked.request.paged))
    end.page = std::move(found);
  else
    end.for_caller.answers.push_back({asked.id, std::move(found)});
  return end;
} catch (const unreadable_value& why) {
  return {.for_caller = {{answer{job.search->asked.id, refusal_for(why)}}}};
}

} // namespace troupe
