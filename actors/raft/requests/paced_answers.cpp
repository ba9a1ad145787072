#include "actors/raft/requests/paced_answers.hpp"

#include <algorithm>

namespace troupe {

void paced_answers::answer_write(const pending_write& w, command_result result) {
  const bool may_wait = result.code == outcome::applied && !result.replayed && waiting_.size() < waiting_max;
  const auto& keys = w.summary.bulk_keys;
  if (!may_wait || !keys || !congested_.overlaps(keys->start, keys->end))
    return ctx_.answers.add(w.caller, answer{w.id, std::move(result)});
  const auto wait_ms = std::min(wait_ms_max, (w.due.end_ms(ctx_.now_ms) - ctx_.now_ms) / 5);
  waiting_.push_back({w.caller, answer{w.id, std::move(result)}, *keys, ctx_.due_in(wait_ms)});
}

void paced_answers::congestion_changed(key_ranges keys) {
  congested_ = std::move(keys);
  answer_overdue();
}

void paced_answers::answer_overdue() {
  std::erase_if(waiting_, [this](waiting& one) {
    if (!one.due.passed(ctx_.now_ms) && congested_.overlaps(one.keys.start, one.keys.end)) return false;
    ctx_.answers.add(one.caller, std::move(one.what));
    return true;
  });
}

} // namespace troupe
