#include "actors/raft/requests/pending_writes.hpp"

#include "base/deliberate_bug.hpp"
#include "base/proposal_number.hpp"

#include <algorithm>

namespace troupe {

/// Without pending writes the number is derived from the newest committed index, because the replicated state
/// refuses a number that it may have applied and forgotten (base/proposal_number.hpp). While writes are
/// pending, numbers stay consecutive: after a jump the pending ones would be too old to be applied
/// (limits::proposal_window).
std::uint64_t pending_writes::next_number(index_t committed) const {
  auto next = last_number_ + 1;
  auto first = proposal_number::first(committed);
  if (!writes_.empty()) return renew_ ? std::max(next, first) : next;
  // After a million refused writes the numbers are ahead of the log. Refused numbers are in no log, so they
  // can be used again.
  if (proposal_number::index_before(next) > committed) next = last_unresolved_ + 1;
  return std::max(next, first);
}

std::optional<std::uint64_t> pending_writes::add(pending_write&& w, index_t committed) {
  auto number = next_number(committed);
  if (proposal_number::index_before(number) > committed) return std::nullopt;
  writes_.emplace(number, std::move(w));
  last_number_ = number;
  renew_ = false;
  return number;
}

void pending_writes::forget(std::uint64_t number, const pending_write& w) {
  if (w.unresolved_attempts != 0) last_unresolved_ = std::max(last_unresolved_, number);
}

pending_write* pending_writes::find(std::uint64_t number) {
  auto found = writes_.find(number);
  return found == writes_.end() ? nullptr : &found->second;
}

std::optional<pending_write> pending_writes::remove(std::uint64_t number) {
  auto found = writes_.find(number);
  if (found == writes_.end()) return std::nullopt;
  auto out = std::move(found->second);
  writes_.erase(found);
  forget(number, out);
  return out;
}

std::vector<std::uint64_t> pending_writes::waiting() const {
  std::vector<std::uint64_t> out;
  for (auto& [number, w] : writes_)
    if (w.state == pending_write::phase::waiting) out.push_back(number);
  std::sort(out.begin(), out.end());
  return out;
}

void pending_writes::leader_lost() {
  for (auto& [number, w] : writes_)
    w.state = pending_write::phase::waiting;
}

bool pending_writes::is_overdue(pending_write& w, std::int64_t now_ms) {
  // Both are asked each time, because that is how they learn the time.
  bool leader_missed = w.no_leader.passed(now_ms);
  return w.due.passed(now_ms) ||
         (leader_missed && w.state == pending_write::phase::waiting && w.unresolved_attempts == 0);
}

std::vector<pending_writes::overdue_write> pending_writes::remove_overdue(std::int64_t now_ms) {
  std::vector<overdue_write> out;
  for (auto i = writes_.begin(); i != writes_.end();) {
    if (!is_overdue(i->second, now_ms)) {
      ++i;
      continue;
    }
    forget(i->first, i->second);
    bool not_applied = i->second.unresolved_attempts == 0 || deliberately(bug::unresolved_called_refused);
    out.push_back({std::move(i->second), not_applied});
    i = writes_.erase(i);
  }
  return out;
}

} // namespace troupe
