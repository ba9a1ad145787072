#pragma once

// Callers that wait for a part of the Raft actor. They are bounded in number and weight, each has a deadline,
// and none is answered twice. Reads and writes of keys wait in batches instead (client_reads,
// pending_writes).

#include "actors/raft/raft_context.hpp"

#include <map>
#include <utility>

namespace troupe {

/// `T`: the struct that the part keeps for each caller.
template <class T>
class waiting_callers {
public:
  /// Keeps its address until it is removed.
  struct waiter : T {
    std::uint64_t number = 0; ///< never reused, so a peer can answer by it
    answer_sink_actor caller;
    std::uint64_t id = 0; ///< of the caller's request
    deadline due;
    std::size_t weight = 0;
  };

  waiting_callers(raft_context& ctx, std::size_t count_max, std::size_t weight_max = 0)
      : ctx_(ctx), count_max_(count_max), weight_left_(weight_max) {}

  std::size_t size() const { return all_.size(); }
  bool has_room(std::size_t weight = 0) const { return size() < count_max_ && weight <= weight_left_; }

  /// Null: there is no room, and the caller was refused.
  waiter* add(const answer_sink_actor& caller, std::uint64_t id, std::int64_t timeout_ms, T state,
              std::size_t weight = 0) {
    if (has_room(weight)) return &add({std::move(state), 0, caller, id, ctx_.due_in(timeout_ms), weight});
    ctx_.answers.refuse(caller, id, overloaded());
    return nullptr;
  }
  waiter* find(std::uint64_t number) {
    const auto found = all_.find(number);
    return found != all_.end() ? &found->second : nullptr;
  }
  /// Removes it without an answer, which whoever takes it then owes.
  waiter take(const waiter& w) {
    weight_left_ += w.weight;
    return std::move(all_.extract(w.number).mapped());
  }
  /// Removes it and adds it again, so that answers to its old number find nobody.
  waiter& renumber(const waiter& w) { return add(take(w)); }
  /// Answers and removes it.
  void reply(const waiter& w, decltype(answer::body) body) {
    ctx_.answers.add(w.caller, answer{w.id, std::move(body)});
    take(w);
  }

  /// Oldest first. `visit` may remove the waiter that it is given, and no other.
  void for_each(const auto& visit) {
    for (auto next = all_.begin(); next != all_.end();)
      visit((next++)->second);
  }
  /// Call several times a second. `why` makes the refusal for a waiter.
  void refuse_overdue(const auto& why) {
    for_each([&](waiter& w) {
      if (w.due.passed(ctx_.now_ms)) reply(w, why(w));
    });
  }

private:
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
