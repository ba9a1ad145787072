#pragma once

// The order in which transactions with keep_order wrote their keys, for watchers. Part of the replicated
// state, and of the history: it is freed with it. A revision whose keys were written in ascending order needs
// no entry. Not thread-safe.

#include "base/ids.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <vector>

namespace troupe::storage {

class write_orders {
public:
  struct order {
    revision_t revision;
    std::vector<std::uint32_t> positions; ///< key_event::position of its events, which are ascending by key
  };

  /// Precondition: its revision is above all earlier ones.
  void add(order one) {
    bytes_ += charge(one);
    orders_.push_back(std::move(one));
  }
  /// The first of a later revision; null if there is none. Valid until the next change.
  const order* first_after(revision_t after) const {
    const auto found = std::ranges::upper_bound(orders_, after, {}, &order::revision);
    return found == orders_.end() ? nullptr : &*found;
  }
  /// Frees at most `work` of those up to `floor`; returns whether more can be freed.
  bool free_some(revision_t floor, std::size_t work) {
    for (; !orders_.empty() && orders_.front().revision <= floor; orders_.pop_front()) {
      if (work-- == 0) return true;
      bytes_ -= charge(orders_.front());
    }
    return false;
  }
  /// As state_machine::logical_bytes counts them.
  std::uint64_t bytes() const { return bytes_; }

private:
  static std::uint64_t charge(const order& one) { return 64 + sizeof(std::uint32_t) * one.positions.size(); }

  std::deque<order> orders_;
  std::uint64_t bytes_ = 0;
};

} // namespace troupe::storage
