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
  std::size_t wanted = 0;          ///< how many have yet to be chosen
  slot_set undecided;              ///< the remaining candidates, equal by all keys so far
  std::vector<slot_t> chosen = {}; ///< in no order
};

/// Applies one sort key to a slot_choice: offer() the values of the undecided slots, then call decide().
template <class Value>
class leading_slots {
public:
  /// `count` is slot_choice::wanted. Precondition: it is not 0.
  leading_slots(std::size_t count, bool descending) : count_(count), descending_(descending) {}

  /// Returns a value such that none that sorts after it can be among the first `count`, so that the caller
  /// may skip those. Returns null if there is no bound yet.
  const Value* bound() const { return bound_ ? &*bound_ : nullptr; }

  /// Considers a value of a slot. Offer all values of a slot in a row; the one that sorts first counts.
  template <class View>
  void offer(slot_t s, const View& value) {
    if (bound_ && before(*bound_, value)) return;
    if (s == current_slot_ && !before(value, current_)) return;
    if (s != current_slot_) keep_current();
    current_slot_ = s;
    current_ = value;
  }

  /// Moves the slots that are certainly among the first from `undecided` to `chosen`, and lowers `wanted` by
  /// their number. Returns true if at least `count` slots had a value; then only those that tie for the last
  /// ranks remain undecided. Otherwise those without a value remain. Call it once, after the last offer().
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

  /// Files the slot that was offered last under `ahead_` or `ties_`, or drops it if it is beyond the bound.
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

  /// Moves the bound to the value of rank `count_` in `ahead_`. The slots at the new bound replace `ties_`,
  /// and those beyond it are dropped. Precondition: `ahead_` has at least `count_` slots.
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
  slot_t current_slot_ = UINT32_MAX;            ///< the slot that is being offered; UINT32_MAX: none
  Value current_{};                             ///< its best value so far
};

} // namespace troupe::search
