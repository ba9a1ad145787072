#pragma once

// Selects the first slots of an order in one pass, with memory for about twice their number and for the ties.

#include "search/text/slot_set.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace troupe::search {

/// The state of choosing the first `wanted` of some slots, one sort key after the other.
struct slot_choice {
  std::size_t wanted = 0;          ///< beyond `chosen`
  slot_set undecided;              ///< equal by all keys so far
  std::vector<slot_t> chosen = {}; ///< in no order
};

template <class Value>
class leading_slots {
public:
  /// Precondition: `count` is not 0.
  leading_slots(std::size_t count, bool descending) : count_(count), descending_(descending) {}

  /// No later value can be among the first ones; null: not known yet.
  const Value* bound() const { return bound_ ? &*bound_ : nullptr; }

  /// The values of a slot come one after the other, and the first of them in the order counts.
  template <class View>
  void offer(slot_t s, const View& value) {
    if (bound_ && before(*bound_, value)) return;
    if (s == current_slot_ && !before(value, current_)) return;
    if (s != current_slot_) keep_current();
    current_slot_ = s;
    current_ = value;
  }

  /// Moves the slots that are certainly among the first from `undecided` to `chosen`. Returns true if enough
  /// slots had a value; then only those that tie for the last places remain undecided.
  bool decide(slot_choice& choice) {
    keep_current();
    if (ahead_.size() >= count_) tighten();
    choice.wanted -= ahead_.size();
    if (bound_) choice.undecided.clear();
    for (const auto s : ties_)
      choice.undecided.insert(s);
    for (const auto& [value, s] : ahead_) {
      choice.chosen.push_back(s);
      choice.undecided.erase(s);
    }
    return bound_.has_value();
  }

private:
  template <class A, class B>
  bool before(const A& a, const B& b) const {
    return descending_ ? b < a : a < b;
  }

  void keep_current() {
    const auto s = std::exchange(current_slot_, UINT32_MAX);
    if (s == UINT32_MAX) return;
    if (bound_ && !before(current_, *bound_)) {
      if (current_ == *bound_) ties_.push_back(s); // the bound may have moved since it was offered
      return;
    }
    ahead_.emplace_back(current_, s);
    if (ahead_.size() > 2 * count_ + 32) tighten();
  }

  void tighten() {
    const auto last = ahead_.begin() + static_cast<std::ptrdiff_t>(count_ - 1);
    std::nth_element(ahead_.begin(), last, ahead_.end(),
                     [&](const auto& a, const auto& b) { return before(a.first, b.first); });
    bound_ = last->first;
    ties_.clear();
    for (const auto& [value, s] : ahead_)
      if (value == *bound_) ties_.push_back(s);
    std::erase_if(ahead_, [&](const auto& one) { return !before(one.first, *bound_); });
  }

  std::size_t count_;
  bool descending_;
  std::optional<Value> bound_;
  std::vector<std::pair<Value, slot_t>> ahead_; ///< before the bound
  std::vector<slot_t> ties_;                    ///< at the bound
  slot_t current_slot_ = UINT32_MAX;
  Value current_{};
};

} // namespace troupe::search
