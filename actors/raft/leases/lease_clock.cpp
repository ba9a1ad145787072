#include "actors/raft/leases/lease_clock.hpp"

#include "command/limits.hpp"

#include <algorithm>

namespace troupe {

void lease_clock::count_anew(lease_id id, lease& l) {
  if (!std::exchange(l.fresh, true)) fresh_.push_back(id);
}

void lease_clock::check_at(std::int64_t ms, lease_id id, lease& l) {
  l.check_ms = ms;
  queue_.emplace_hint(queue_.end(), ms, id);
}

void lease_clock::granted(lease_id id, std::int64_t ttl_ms, user_id owner) {
  auto& l = leases_.try_emplace(leases_.end(), id)->second; // a new leader gets them in order
  l.ttl_ms = ttl_ms;
  l.owner = owner;
  count_anew(id, l);
}

void lease_clock::ended(lease_id id) {
  if (auto gone = leases_.extract(id)) queue_.erase({gone.mapped().check_ms, id});
}

index_t lease_clock::renewed(lease_id id, user_id of) {
  auto found = leases_.find(id);
  if (found == leases_.end() || (of && of != found->second.owner)) return {};
  count_anew(id, found->second);
  return found->second.ending;
}

void lease_clock::tick(std::int64_t now_ms) {
  now_ms_ = now_ms;
  for (auto id : fresh_) {
    auto found = leases_.find(id);
    if (found == leases_.end()) continue;
    auto& l = found->second;
    l.fresh = false;
    l.due_ms = now_ms + l.ttl_ms;
    if (l.check_ms == none) check_at(l.due_ms, id, l);
  }
  fresh_.clear();
}

std::vector<lease_id> lease_clock::over(std::size_t count) {
  std::vector<lease_id> out;
  while (!queue_.empty() && queue_.begin()->first <= now_ms_ && out.size() < count) {
    const auto id = queue_.extract(queue_.begin()).value().second;
    auto& l = leases_.at(id);
    l.check_ms = none;
    if (l.fresh) continue; // the next tick knows its time
    if (l.due_ms > now_ms_)
      check_at(l.due_ms, id, l);
    else
      out.push_back(id);
  }
  return out;
}

void lease_clock::check_again(const std::vector<lease_id>& ids) {
  for (auto id : ids) {
    auto found = leases_.find(id);
    if (found != leases_.end() && found->second.check_ms == none) check_at(now_ms_, id, found->second);
  }
}

void lease_clock::ending(const std::vector<lease_id>& ids, index_t index) {
  for (auto id : ids)
    if (auto found = leases_.find(id); found != leases_.end()) found->second.ending = index;
}

lease_times lease_clock::times(std::vector<lease_id> ids, lease_id after, user_id of) const {
  lease_times out;
  const auto add = [&](lease_id id, const lease& l) {
    if (!of || of == l.owner) out.counted.push_back({id, l.fresh ? l.ttl_ms : l.due_ms - now_ms_});
  };
  std::ranges::sort(ids);
  for (auto id : ids)
    if (auto found = leases_.find(id); found != leases_.end()) add(id, found->second);
  if (!ids.empty()) return out;
  auto next = leases_.upper_bound(after);
  for (; next != leases_.end() && out.counted.size() < limits::leases_at_once_max; ++next)
    add(next->first, next->second);
  out.more = next != leases_.end();
  return out;
}

} // namespace troupe
