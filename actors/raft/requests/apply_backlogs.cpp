#include "actors/raft/requests/apply_backlogs.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

bool apply_backlogs::is_voter(const node_id& id) const {
  return ctx_.core && ctx_.core->members().is_voter(id);
}

void apply_backlogs::tell_peers(bool has_backlog) {
  if (std::exchange(has_backlog_, has_backlog) == has_backlog) return;
  for (const auto& one : ctx_.peers.connected())
    ctx_.send(one.second, apply_backlog{has_backlog});
}

void apply_backlogs::applied() {
  if (has_backlog_ && ctx_.facts.applied >= sent_by_last_tick_) tell_peers(false);
}

void apply_backlogs::judge_own_backlog() {
  const auto awaited = std::exchange(sent_by_last_tick_, sent_);
  const auto committed = std::exchange(committed_by_last_tick_, ctx_.core ? ctx_.core->commit() : index_t{});
  // A node applies only what its disk has. If that is what it lacks, a pause of the others does not help.
  const bool disk_keeps_up = sent_ >= committed;
  tell_peers(ctx_.facts.applied < awaited && (has_backlog_ || disk_keeps_up) && is_voter(ctx_.options.self));
}

void apply_backlogs::time_passed(bool holds_write) {
  judge_own_backlog();
  const auto elapsed_ms = ctx_.now_ms - std::exchange(last_tick_ms_, ctx_.now_ms);
  const bool waits = holds_write && !behind_.empty();
  const bool waits_for_minority = waits && 2 * behind_.size() <= ctx_.core->members().voters();
  waited_ms_ = waits ? waited_ms_ + elapsed_ms : 0;
  patience_left_ms_ = std::clamp<std::int64_t>(
      patience_left_ms_ + (waits_for_minority ? -elapsed_ms : elapsed_ms), 0, patience_ms);
  if (waited_ms_ >= wait_ms_max || patience_left_ms_ == 0) behind_.clear();
}

void apply_backlogs::peer_reported(const node_id& from, const apply_backlog& report) {
  if (behind_.empty()) admitted_ = waited_ms_ = 0;
  if (report.exists && is_voter(from) && ctx_.peers.find(from) != nullptr)
    behind_.insert(from);
  else
    behind_.erase(from);
}

} // namespace troupe
