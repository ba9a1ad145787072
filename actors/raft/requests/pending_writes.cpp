#include "actors/raft/requests/pending_writes.hpp"

#include "base/deliberate_bug.hpp"
#include "base/proposal_number.hpp"
#include "command/limits.hpp"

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

std::optional<std::uint64_t> pending_writes::add(pending_write w, index_t committed, bool was_queued) {
  if (writes_.size() >= count_max_ || (bytes_ != 0 && bytes_ + w.command.size() > bytes_max_))
    return std::nullopt;
  auto number = next_number(committed);
  if (proposal_number::index_before(number) > committed) return std::nullopt;
  if (w.state == pending_write::phase::queued) {
    // It may also take the room of the writes that are not held, since it would be one of them if it were
    // light.
    const auto all = bytes_ + w.command.size();
    if (held_bytes_ != 0 && all > room_.bytes && all - room_.bytes > room_.held_bytes) return std::nullopt;
    held_bytes_ += w.command.size();
  } else if (!would_hold(w)) {
    computed_bytes_ += w.computed_bytes;
    if (!w.never_held) reserve_used_ = passing_bytes_;
  } else if (fits_reserve(w)) {
    w.uses_reserve = true;
    passing_bytes_ += w.command.size();
    reserve_used_ += w.command.size();
  } else {
    if (!was_queued && !held_.empty() && held_bytes_ + w.command.size() > room_.held_bytes)
      return std::nullopt;
    w.state = pending_write::phase::held;
    held_.insert(number);
    held_bytes_ += w.command.size();
  }
  bytes_ += w.command.size();
  charges_ += w.charge;
  writes_.emplace(number, std::move(w));
  last_number_ = number;
  renew_ = false;
  return number;
}

bool pending_writes::has_room_for(const pending_write& w) const {
  const auto fits = [](std::size_t taken, std::size_t more, std::size_t room) {
    return room != 0 && (taken == 0 || more == 0 || taken + more <= room);
  };
  return fits(bytes_ - held_bytes_ - passing_bytes_, w.command.size(), room_.bytes) &&
         fits(computed_bytes_, w.computed_bytes, std::min(bytes_max_, room_.computed_bytes));
}

bool pending_writes::fits_reserve(const pending_write& w) const {
  // The state refuses a write that too many later proposals have passed.
  if (!held_.empty() && last_number_ - *held_.begin() >= limits::proposal_window / 2) return false;
  return w.charge == 0 && w.computed_bytes == 0 && w.command.size() <= small_bytes_max &&
         reserve_used_ + w.command.size() <= room_.reserve_bytes;
}

std::vector<std::uint64_t> pending_writes::release_held() {
  std::vector<std::uint64_t> out;
  for (auto next = held_.begin(); next != held_.end(); next = held_.erase(next)) {
    auto& w = writes_.at(*next);
    if (!has_room_for(w)) break;
    held_bytes_ -= w.command.size();
    computed_bytes_ += w.computed_bytes;
    reserve_used_ = passing_bytes_;
    w.state = pending_write::phase::waiting;
    out.push_back(*next);
  }
  return out;
}

void pending_writes::forget(std::uint64_t number, const pending_write& w) {
  bytes_ -= w.command.size();
  charges_ -= w.charge;
  if (w.uses_reserve) passing_bytes_ -= w.command.size();
  if (!w.has_room()) {
    held_.erase(number);
    held_bytes_ -= w.command.size();
  } else {
    computed_bytes_ -= w.computed_bytes;
  }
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
    if (w.has_room()) w.state = pending_write::phase::waiting;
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
    out.push_back({std::move(i->second), not_applied, i->first});
    i = writes_.erase(i);
  }
  return out;
}

} // namespace troupe
