#pragma once

#include <cstddef>

namespace troupe::net {

/// Bytes of the requests and of the unwritten answers of all connections. Answers are always counted, so
/// `used` may exceed `max`: ask can_hold() before making a large one.
struct memory_budget {
  static constexpr std::size_t small_answer = std::size_t{16} * 1024;

  std::size_t used = 0;
  std::size_t max = 0;

  bool full() const { return used >= max; }
  /// Counts the bytes of a request. False, and nothing is counted, when they do not fit.
  bool reserve(std::size_t bytes) {
    if (full() || bytes > max - used) return false;
    used += bytes;
    return true;
  }
  /// Whether there is room for an answer of so many bytes. True for small_answer or less.
  bool can_hold(std::size_t bytes) const { return bytes <= small_answer || (!full() && bytes <= max - used); }
};

} // namespace troupe::net
