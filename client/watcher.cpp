#include "client/watcher.hpp"

#include "client/client.hpp"
#include "client/clock.hpp"

#include <algorithm>
#include <thread>

namespace troupe::client {

result<revision_events> watcher::next(std::optional<std::chrono::milliseconds> wait) {
  const auto until_ms = wait ? now_ms() + wait->count() : INT64_MAX;
  while (true) {
    if (events_ && returned_ < events_->size()) return (*events_)[returned_++];
    const auto left = std::chrono::milliseconds(std::max<std::int64_t>(0, until_ms - now_ms()));
    watch_step step{chain_.next()};
    if (left.count() == 0) step.what.wait = false;
    if (step.what.wait) step.wait = std::min(step.wait, left);
    auto answer = store_->take_step(std::move(step));
    if (!answer) {
      if (!chain_.outlives(answer.error())) return answer.error();
      std::this_thread::sleep_for(std::min(left, watch_chain::retry_after));
    } else {
      auto events = chain_.receive(*std::move(answer));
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
