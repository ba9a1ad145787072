#pragma once

// Callers that wait for a part of the Raft actor. They are bounded in number and weight, each has a deadline,
// and none is answered twice. Reads and writes of keys wait in batches instead (client_reads,
// pending_writes).

#include "actors/raft/raft_context.hpp"

#include <map>
#include <utility>

namespace troupe {

/// `T` is the struct that the owning part keeps for each caller.
template <class T>
class waiting_callers {
public:
  /// One waiting request. It keeps its address in memory until it is removed or renumbered.
  struct waiter : T {
    std::uint64_t number = 0; ///< never reused, so a peer can answer by it
    answer_sink_actor caller;
    std::uint64_t id = 0;   ///< the caller's request id
    deadline due;           ///< the end of the request's timeout
    std::size_t weight = 0; ///< its share of `weight_max`
  };

  /// `count_max` bounds the number of waiters, and `weight_max` the sum of their weights, whose unit the
  /// owner chooses.
  waiting_callers(raft_context& ctx, std::size_t count_max, std::size_t weight_max = 0)
      : ctx_(ctx), count_max_(count_max), weight_left_(weight_max) {}

  std::size_t size() const { return all_.size(); }
  bool has_room(std::size_t weight = 0) const { return size() < count_max_ && weight <= weight_left_; }

  /// Adds a waiter that is overdue after `timeout_ms`, and returns it. If there is no room, it refuses the
  /// caller as overloaded, and returns null.
  waiter* add(const answer_sink_actor& caller, std::uint64_t id, std::int64_t timeout_ms, T state,
              std::size_t weight = 0) {
    if (has_room(weight)) return &add({std::move(state), 0, caller, id, ctx_.due_in(timeout_ms), weight});
    ctx_.answers.refuse(caller, id, overloaded());
    return nullptr;
  }
  /// Returns the waiter with this number, or null if it has been removed or renumbered.
  waiter* find(std::uint64_t number) {
    const auto found = all_.find(number);
    return found != all_.end() ? &found->second : nullptr;
  }
  /// Removes the waiter and returns it. Its caller gets no answer: whoever takes it owes that. `w` is invalid
  /// afterwards.
  waiter take(const waiter& w) {
    weight_left_ += w.weight;
    return std::move(all_.extract(w.number).mapped());
  }
  /// Gives the waiter a new number, so that answers to its old one find nobody, and returns it. It keeps its
  /// deadline, and counts as the newest. `w` is invalid afterwards.
  waiter& renumber(const waiter& w) { return add(take(w)); }
  /// Answers the waiter's caller with `body`, and removes the waiter. `w` is invalid afterwards.
  void reply(const waiter& w, decltype(answer::body) body) {
    ctx_.answers.add(w.caller, answer{w.id, std::move(body)});
    take(w);
  }

  /// Calls `visit` with each waiter, oldest first. `visit` may remove the waiter that it is given, and no
  /// other.
  void for_each(const auto& visit) {
    for (auto next = all_.begin(); next != all_.end();)
      visit((next++)->second);
  }
  /// Refuses and removes the waiters whose timeout has passed, each with the refusal that why(waiter)
  /// returns. Call it several times a second.
  void refuse_overdue(const auto& why) {
    for_each([&](waiter& w) {
      if (w.due.passed(ctx_.now_ms)) reply(w, why(w));
    });
  }

private:
  /// Stores the waiter under a new number, without checking for room.
  waiter& add(waiter w) {
    w.number = ++last_number_;
    weight_left_ -= w.weight;
    return all_.emplace(last_number_, std::move(w)).first->second;
  }

  raft_context& ctx_;
  std::size_t count_max_;
  std::size_t weight_left_;
  std::map<std::uint64_t, waiter> all_;
  std::uint64_t last_number_ = 0;
};

} // namespace troupe
