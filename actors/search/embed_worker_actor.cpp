#include "actors/search/embed_worker_actor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <optional>

namespace troupe {

namespace {

bool is_late(const embed_texts& asked, std::int64_t now_ms) {
  return asked.deadline_ms != 0 && now_ms >= asked.deadline_ms;
}

/// The text under which the answer is kept; empty: it is not.
std::string recent_key(const embed_worker_state& s, const embed_texts& asked) {
  return s.options.recent_queries_max > 0 && asked.texts.size() == 1 && asked.mistyped.empty()
             ? asked.texts[0]
             : "";
}

/// The answer to texts that are late or known, or are not tried because of a recent outage.
std::optional<embedded_texts> without_model(const embed_worker_state& s, const embed_texts& asked) {
  if (!s.options.now_ms) return std::nullopt;
  const auto now = s.options.now_ms();
  if (is_late(asked, now)) return all_unavailable(asked.texts.size(), "the time for it was over");
  const auto key = recent_key(s, asked);
  for (const auto& one : s.recent)
    if (now < one.expiry_ms && one.text == key) return embedded_texts{{one.attempt}, {}};
  if (now >= s.retry_ms) return std::nullopt;
  auto out = all_unavailable(asked.texts.size(), search::without_quote(s.outage));
  out.retry_after_ms = std::max<std::int64_t>(0, s.wanted_ms - now);
  return out;
}

void note_answer(embed_worker_state& s, const std::string& key, const embedded_texts& made) {
  if (!key.empty() && made.attempts[0].result == attempt_result::embedded) {
    if (s.recent.size() == s.options.recent_queries_max) s.recent.pop_front();
    s.recent.push_back({key, made.attempts[0], s.options.now_ms() + s.options.recent_ms});
  }
  if (made.outage.empty() || !s.options.now_ms) return;
  const auto now = s.options.now_ms();
  if (now >= (made.outage == s.outage ? s.repeat_warning_ms : s.retry_ms)) {
    s.repeat_warning_ms = now + 60'000;
    if (made.retry_after_ms < 10'000)
      spdlog::warn("embedding: {}", made.outage);
    else
      spdlog::warn("embedding: for {} s, or until `troupe embeddings retry`, {}", made.retry_after_ms / 1'000,
                   made.outage);
  }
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
    const auto key = recent_key(s, job.asked);
    if (auto known = without_model(s, job.asked)) {
      job.answer.deliver(*std::move(known));
    } else if (s.runner) {
      auto made = s.runner->embed(job.asked);
      note_answer(s, key, made);
      job.answer.deliver(std::move(made));
    } else if (auto helper = free_helper(self)) {
      // An error means that the helper has ended, and it ends the worker too.
      self->request(helper, caf::infinite, std::move(job.asked))
          .then([self, helper, key, answer = job.answer](embedded_texts& made) mutable {
            note_answer(self->state, key, made);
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
        auto& state = self->state;
        // What needs no helper does not wait for one.
        const auto place = without_model(state, asked) ? state.jobs.begin() : state.jobs.end();
        state.jobs.insert(place, {std::move(asked), answer});
        if (state.options.now_ms)
          std::stable_partition(
              state.jobs.begin(), state.jobs.end(),
              [now = state.options.now_ms()](auto& one) { return is_late(one.asked, now); });
        serve_jobs(self);
        return answer;
      },
  };
}

} // namespace troupe
