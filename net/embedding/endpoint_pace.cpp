#include "net/embedding/endpoint_pace.hpp"

#include <algorithm>
#include <utility>

namespace troupe::net {

endpoint_pace::pause endpoint_pace::pause_of(search::text_role role) const {
  const std::lock_guard lock{mutex_};
  return state_.pauses[static_cast<std::size_t>(role)];
}

void endpoint_pace::limited(search::text_role role, std::int64_t now_ms, std::int64_t named_ms,
                            const std::string& why) {
  const std::lock_guard lock{mutex_};
  auto& s = state_;
  const auto own = static_cast<std::size_t>(role);
  auto& backoff_ms = s.backoff_ms[own];
  // Requests that were open together are refused together, and count once.
  if (const auto free_ms = now_ms - s.pauses[own].until_ms; free_ms >= 0)
    backoff_ms = std::clamp(free_ms > window_ms ? 0 : 2 * backoff_ms, first_pause_ms, window_ms);
  const auto jitter_ms = std::uniform_int_distribution<std::int64_t>{0, backoff_ms / 4}(jitter_);
  auto until_ms = now_ms + std::max(named_ms, backoff_ms + jitter_ms);
  for (auto each = own; each < s.pauses.size(); ++each) {
    // A caller who waits gets the first request after the pause.
    if (each > own && each + 1 == s.pauses.size()) until_ms += long_refusal_ms;
    if (until_ms > s.pauses[each].until_ms) s.pauses[each] = {until_ms, why};
  }
  if (!s.refused_since_ms) s.refused_since_ms = now_ms;
  if (role != search::text_role::stored && s.admitted_ms.size() > 2) s.wary_until_ms = until_ms + window_ms;
}

void endpoint_pace::admitted(search::text_role role, std::int64_t now_ms) {
  constexpr std::int64_t slow_cycles = 10;
  constexpr std::size_t counted_max = 100'000;
  const std::lock_guard lock{mutex_};
  auto& s = state_;
  s.backoff_ms[static_cast<std::size_t>(role)] = 0;
  if (role != search::text_role::stored) return;
  auto& until_ms = s.pauses.back().until_ms;
  const auto refused_ms = std::exchange(s.refused_since_ms, std::nullopt);
  // After a longer time than this it was an outage, or there was nothing to send.
  const auto cycle_ms = s.admitted_ms.empty() ? INT64_MAX : now_ms - s.admitted_ms.front();
  if (refused_ms && until_ms - *refused_ms >= long_refusal_ms && cycle_ms <= 3 * window_ms &&
      now_ms < std::exchange(s.wary_until_ms, now_ms + slow_cycles * window_ms)) {
    s.slow_until_ms = now_ms + slow_cycles * std::min(cycle_ms, window_ms);
    s.slowness = 1.5 / slow_cycles / static_cast<double>(s.admitted_ms.size());
  }
  s.admitted_ms.push_back(now_ms);
  while (now_ms - s.admitted_ms.front() > window_ms || s.admitted_ms.size() > counted_max)
    s.admitted_ms.pop_front();
  const auto gap_ms = static_cast<std::int64_t>(s.slowness * static_cast<double>(s.slow_until_ms - now_ms));
  if (gap_ms > 0) until_ms = std::max(until_ms, now_ms + gap_ms);
}

void endpoint_pace::reset() {
  const std::lock_guard lock{mutex_};
  state_ = {};
}

void endpoint_pace::use_key(const std::string& key) {
  const std::lock_guard lock{mutex_};
  if (std::exchange(key_, key) != key) state_ = {};
}

void request_size::too_large(std::size_t inputs) {
  inputs_ = std::clamp<std::size_t>(inputs / 2, 1, inputs_);
  quick_answers_ = 0;
  if (std::exchange(is_untried_, false)) answers_to_grow_ = std::min(16 * answers_to_grow_, 4'096U);
}

bool request_size::limited(std::size_t inputs, std::int64_t now_ms) {
  if (!limited_since_ms_) limited_since_ms_ = now_ms;
  if (now_ms - *limited_since_ms_ < limited_ms_max) return false;
  limited_since_ms_ = now_ms;
  too_large(inputs);
  return inputs_ < inputs;
}

void request_size::answered(std::size_t inputs, bool quickly) {
  limited_since_ms_.reset();
  if (inputs < inputs_) return;
  if (std::exchange(is_untried_, false)) answers_to_grow_ = quick_answers_to_grow;
  quick_answers_ = quickly ? quick_answers_ + 1 : 0;
  if (quick_answers_ < answers_to_grow_) return;
  quick_answers_ = 0;
  is_untried_ = inputs_ < most_;
  inputs_ = std::min(2 * inputs_, most_);
}

} // namespace troupe::net
