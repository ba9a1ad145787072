#include "actors/search/search_workers.hpp"

namespace troupe {

void search_workers::run(search_job job, bool is_alone, continuation then) {
  if (auto end = is_alone ? try_in_place(job) : std::nullopt) {
    send_answer(context_.self(), job, *end);
    return then(*end);
  }
  const auto number = take_idle();
  context_.self()
      ->request(all_[number].actor, caf::infinite, lent_search{std::move(job), all_[number].runner})
      .then([this, number, then = std::move(then)](search_job_end& end) {
        idle_.push_back(number);
        all_[number].has_worked = true;
        light_in_a_row_ = end.is_light ? light_in_a_row_ + 1 : 0;
        trim_if_due(all_[number]);
        then(end);
      });
}

std::optional<search_job_end> search_workers::try_in_place(const search_job& job) {
  if (light_in_a_row_ < light_in_a_row_min || idle_.size() < all_.size() || job.is_slow) return std::nullopt;
  auto& idle = all_[idle_.back()];
  idle.has_worked = true;
  if (auto end = idle.runner->run_if_light(job); end.is_light) return end;
  light_in_a_row_ = 0;
  return std::nullopt;
}

std::size_t search_workers::take_idle() {
  if (idle_.empty()) {
    const auto& options = context_.options();
    all_.push_back(
        {spawn_for_indexer(context_.self(), options, search_worker_behavior, options.on_thread),
         std::make_shared<search_runner>(context_.shared_options(), indexer_actor{context_.self()})});
    return all_.size() - 1;
  }
  const auto number = idle_.back();
  idle_.pop_back();
  return number;
}

void search_workers::trim_caches_to(std::uint64_t bytes_max) {
  for (auto& one : all_)
    one.trim_to = bytes_max / all_.size();
  for (const auto number : idle_)
    trim_if_due(all_[number]);
}

void search_workers::trim_if_due(worker& idle) {
  const auto bytes_max = std::exchange(idle.trim_to, std::nullopt);
  if (!bytes_max || (!std::exchange(idle.has_worked, false) && idle.cache_bytes <= *bytes_max)) return;
  auto& space = idle.runner->space();
  // Accepting them runs the gate, which may begin further searches.
  if (auto missed = space.take_requests(); !missed.empty())
    context_.later([this, missed = std::move(missed)] {
      for (const auto& one : missed)
        context_.accept(one);
    });
  const auto bytes = space.trim(*bytes_max);
  context_.cache_bytes += bytes - std::exchange(idle.cache_bytes, bytes);
}

} // namespace troupe
