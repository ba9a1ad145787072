#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>

namespace troupe::net {

/// Bytes of the requests and of the unwritten answers of all connections. Answers are always counted, so
/// `used` may exceed limit(): ask can_hold() before making a large one.
struct memory_budget {
  static constexpr std::size_t small_answer = std::size_t{16} * 1024;
  static constexpr std::size_t large_request = std::size_t{256} * 1024;

  std::size_t used = 0;
  std::size_t max = 0;
  /// What the memory of the node allows at the moment, if it is set.
  std::function<std::size_t()> room = {};
  /// Whether large requests of so many bytes in all can be processed, if it is set. `room` leaves a minimum
  /// for answers, and this does not.
  std::function<bool(std::size_t)> can_process = {};

  std::size_t limit() const { return room ? std::min(max, room()) : max; }
  bool full() const { return used >= limit(); }
  /// Counts the bytes of a request. False, and nothing is counted, when they do not fit. `earlier`: its bytes
  /// so far.
  bool reserve(std::size_t bytes, std::size_t earlier = 0) {
    if (!fits(bytes)) return false;
    if (earlier + bytes > large_request && can_process && !can_process(used + bytes)) return false;
    used += bytes;
    return true;
  }
  /// Whether there is room for an answer of so many bytes. True for small_answer or less.
  bool can_hold(std::size_t bytes) const { return bytes <= small_answer || fits(bytes); }
  bool fits(std::size_t bytes) const {
    const auto all = limit();
    return used < all && bytes <= all - used;
  }
};

} // namespace troupe::net
