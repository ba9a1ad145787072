#include "actors/search/embed_worker_actor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <optional>

namespace troupe {

namespace {

/// The answer to texts that are not tried because of a recent outage.
std::optional<embedded_texts> during_outage(const embed_worker_state& s, const embed_texts& asked) {
  if (s.outage.empty()) return std::nullopt;
  const auto now = s.options.now_ms();
  if (now >= s.retry_ms) return std::nullopt;
  auto out = all_unavailable(asked.texts.size(), s.outage);
  out.retry_after_ms = std::max<std::int64_t>(0, s.wanted_ms - now);
  return out;
}

void note_outage(embed_worker_state& s, const embedded_texts& made) {
  if (made.outage.empty() || !s.options.now_ms) return;
  const auto now = s.options.now_ms();
  if (now >= s.retry_ms) spdlog::warn("embedding: {}", made.outage);
  s.retry_ms = now + s.options.retry_after_ms;
  s.wanted_ms = now + made.retry_after_ms;
  s.outage = made.outage;
}

embed_worker_actor::behavior_type embed_helper_behavior(const std::shared_ptr<model_runner>& runner,
                                                        std::int64_t idle_ms) {
  const auto embed = [runner](embed_texts& asked) { return runner->embed(asked); };
  if (idle_ms == 0) return {embed};
  return {embed, caf::after(std::chrono::milliseconds{idle_ms}) >> [runner] { runner->free_model(); }};
}

/// Null when all helpers are busy.
embed_worker_actor free_helper(embed_worker_pointer self) {
  auto& s = self->state;
  if (!s.idle.empty()) {
    // The last one is the most likely to have an open connection.
    auto helper = std::move(s.idle.back());
    s.idle.pop_back();
    return helper;
  }
  if (s.helpers == s.options.helpers_max) return {};
  ++s.helpers;
  return self->spawn<caf::detached + caf::linked>(
      embed_helper_behavior, std::make_shared<model_runner>(s.options, s.stopping), s.options.helper_idle_ms);
}

void serve_jobs(embed_worker_pointer self) {
  auto& s = self->state;
  for (; !s.jobs.empty(); s.jobs.pop_front()) {
    auto& job = s.jobs.front();
    if (auto refused = during_outage(s, job.asked)) {
      job.answer.deliver(*std::move(refused));
    } else if (s.runner) {
      auto made = s.runner->embed(job.asked);
      note_outage(s, made);
      job.answer.deliver(std::move(made));
    } else if (auto helper = free_helper(self)) {
      // An error means that the helper has ended, and it ends the worker too.
      self->request(helper, caf::infinite, std::move(job.asked))
          .then([self, helper, answer = job.answer](embedded_texts& made) mutable {
            note_outage(self->state, made);
            answer.deliver(std::move(made));
            self->state.idle.push_back(helper);
            serve_jobs(self);
          });
    } else {
      return;
    }
  }
}

} // namespace

embed_worker_actor::behavior_type embed_worker_behavior(embed_worker_pointer self,
                                                        embed_worker_options options) {
  auto& s = self->state;
  s.options = std::move(options);
  if (s.options.helpers_max == 0) s.runner = std::make_unique<model_runner>(s.options, s.stopping);
  return {
      [=](embed_texts& asked) {
        auto answer = self->make_response_promise<embedded_texts>();
        self->state.jobs.push_back({std::move(asked), answer});
        serve_jobs(self);
        return answer;
      },
  };
}

} // namespace troupe
