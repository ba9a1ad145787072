#include "client/watcher.hpp"

#include "client/bounded_calls.hpp"
#include "client/clock.hpp"

#include <algorithm>
#include <thread>

namespace troupe::client {

watcher::watcher(client& store, watch_keys what) : store_(&store), chain_(std::move(what)) {
  if (chain_.revision()) return;
  // The first answer fixes the revision, so no write after this call is missed.
  bounded_calls calls{store};
  auto answer = calls.ask<watch_result>(watch_step{.what = chain_.next()});
  auto events = answer ? chain_.receive(*std::move(answer), calls.cluster()) : answer.error();
  if (events)
    events_ = *std::move(events);
  else
    failed_start_ = events.error();
}

result<revision_events> watcher::next(std::optional<std::chrono::milliseconds> wait) {
  if (auto why = std::exchange(failed_start_, std::nullopt)) {
    // With `wait`, timed_out would say that the watch has begun.
    if (wait && why->kind == failure_kind::timed_out) why->kind = failure_kind::unavailable;
    return *std::move(why);
  }
  const auto until_ms = deadline_after(wait);
  bounded_calls calls{*store_, until_ms};
  while (true) {
    if (events_ && returned_ < events_->size()) return (*events_)[returned_++];
    const auto left = std::chrono::milliseconds(std::max<std::int64_t>(0, until_ms - now_ms()));
    watch_step step{.what = chain_.next(), .cluster = chain_.cluster()};
    if (left.count() == 0) step.what.wait = false;
    if (step.what.wait) step.wait = std::min(step.wait, left);
    auto answer = calls.ask<watch_result>(std::move(step));
    if (!answer) {
      auto why = std::move(answer).error();
      // A watch from a given revision misses nothing by beginning later.
      const bool begins_later =
          wait && calls.reached() && chain_.revision() &&
          (why.kind == failure_kind::unavailable || why.kind == failure_kind::timed_out);
      if (!begins_later && !chain_.outlives(why)) {
        // With `wait`, timed_out would say that the watch has begun.
        if (wait && why.kind == failure_kind::timed_out) why.kind = failure_kind::unavailable;
        return why;
      }
      std::this_thread::sleep_for(
          std::min(std::chrono::milliseconds(until_ms - now_ms()), watch_chain::retry_after));
    } else {
      auto events = chain_.receive(*std::move(answer), calls.cluster());
      if (!events) return events.error();
      events_ = *std::move(events);
      returned_ = 0;
      if (events_ && !events_->empty()) continue;
    }
    if (now_ms() >= until_ms) return failure{failure_kind::timed_out, "nothing has happened"};
  }
}

std::optional<revision_t> watcher::revision() const {
  if (events_ && returned_ < events_->size()) return (*events_)[returned_].revision - 1;
  return chain_.revision();
}

} // namespace troupe::client
