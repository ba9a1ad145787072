// The part of call_tracker that deals with time: deadlines, and how long to wait for one node.

#include "client/call_tracker.hpp"

#include <algorithm>
#include <vector>

namespace troupe::client {

/// How long the writes in flight may hold up an answer.
std::int64_t call_tracker::transfer_ms() const {
  return static_cast<std::int64_t>(window_bytes_ / options_.slow_bytes_per_ms);
}

void call_tracker::expire(std::int64_t now_ms) {
  for (auto* own : {&open_request_, &status_request_, &close_request_})
    if (*own && own->deadline_ms + options_.grace_ms + std::min(transfer_ms(), 2 * options_.own_timeout_ms) <=
                    now_ms) {
      if (own->link == link_) node_failed_ = true;
      last_error_ = "the node does not answer";
      *own = {};
    }
  while (!deadlines_.empty() && deadlines_.begin()->first <= now_ms) {
    const auto [deadline, id] = *deadlines_.begin();
    const auto place = calls_.find(id);
    auto& c = place->second;
    if (c.request && c.deadline_ms == deadline) {
      // The node answers at the deadline and knows more about the outcome, so wait for its answer.
      deadlines_.erase(deadlines_.begin());
      deadlines_.emplace(c.deadline_ms + options_.grace_ms, id);
      if (c.deadline_ms + options_.grace_ms > now_ms) continue;
    }
    give_up(place, c.request ? "the request timed out" : last_error_);
  }
}

void call_tracker::give_up(call_map::iterator place, const std::string& why) {
  const auto& c = place->second;
  auto kind = failure_kind::unavailable;
  if (c.unresolved_attempts)
    kind = failure_kind::outcome_unknown;
  else if (!changes_something(c) && c.sent)
    kind = failure_kind::timed_out;
  fail(place, kind, why);
}

bool call_tracker::node_too_slow(std::int64_t now_ms) const {
  if (!link_) return false;
  const auto waits_too_long = [&](const open_call& c, std::int64_t sent_ms) {
    const auto most_ms = c.node_timeout_ms + std::min(transfer_ms(), 2 * c.node_timeout_ms);
    return c.node_timeout_ms > 0 && now_ms - std::max(sent_ms, answered_ms_) >= most_ms;
  };
  // Calls that wait for its first answer wait for this node.
  for (const auto* waiting : {&waiting_others_, &waiting_writes_}) {
    const auto* oldest = waiting->empty() ? nullptr : &calls_.at(*waiting->begin());
    if (oldest && status_request_ && must_wait(*oldest) && waits_too_long(*oldest, status_request_.sent_ms))
      return true;
  }
  // Writes that wait for the session wait for this node, too.
  if (open_request_ && open_request_.link == link_ && !waiting_writes_.empty() &&
      waits_too_long(calls_.at(*waiting_writes_.begin()), open_request_.sent_ms))
    return true;
  return std::any_of(requests_.begin(), requests_.end(), [&](auto& sent) {
    const auto& c = calls_.at(sent.second);
    return c.link == link_ && waits_too_long(c, c.sent_ms);
  });
}

void call_tracker::move_calls(link_id from) {
  for (auto& [id, c] : calls_) {
    if (!c.request || c.link != from || c.node_timeout_ms == 0) continue;
    forget_attempt(c);
    (c.writes ? waiting_writes_ : waiting_others_).insert(id);
  }
}

bool call_tracker::waits_on(link_id link) const {
  return std::any_of(requests_.begin(), requests_.end(),
                     [&](auto& sent) { return calls_.at(sent.second).link == link; });
}

} // namespace troupe::client
