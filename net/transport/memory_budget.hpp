#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>

namespace troupe::net {

/// Counts the bytes of the requests and of the unwritten answers of all connections. Answers are always
/// counted, so `used` may exceed limit(): ask can_hold() before making a large one.
struct memory_budget {
  /// An answer of at most this size is always allowed.
  static constexpr std::size_t small_answer = std::size_t{16} * 1024;
  /// So is a request of at most this size, or clients that read nothing could keep others from renewing a
  /// lease. The number of requests is bounded elsewhere.
  static constexpr std::size_t small_request = 1024;
  /// A request of more than this size also needs the consent of `can_process`.
  static constexpr std::size_t large_request = std::size_t{256} * 1024;

  std::size_t used = 0;
  std::size_t max = 0; ///< the configured limit
  /// If set, it returns the most that the node's memory allows `used` to be at the moment, which may lower
  /// the limit.
  std::function<std::size_t()> room = {};
  /// If set, it returns whether the node can process large requests while so many bytes are in use in all.
  /// Unlike `room`, which always leaves a minimum for answers, it may allow nothing.
  std::function<bool(std::size_t)> can_process = {};

  std::size_t limit() const { return room ? std::min(max, room()) : max; }
  bool full() const { return used >= limit(); }
  /// Adds `bytes` of a request to `used`; the caller subtracts them later. Returns false and counts nothing
  /// if they do not fit, or if the request is large and `can_process` refuses. `earlier`, the bytes already
  /// reserved for the same request, only counts towards its size.
  bool reserve(std::size_t bytes, std::size_t earlier = 0) {
    if (earlier + bytes > small_request && !fits(bytes)) return false;
    if (earlier + bytes > large_request && can_process && !can_process(used + bytes)) return false;
    used += bytes;
    return true;
  }
  /// Returns whether there is room for an answer of so many bytes: always for small_answer or less. Counts
  /// nothing.
  bool can_hold(std::size_t bytes) const { return bytes <= small_answer || fits(bytes); }
  /// Returns whether so many more bytes stay within limit(). While full(), not even 0 bytes do.
  bool fits(std::size_t bytes) const {
    const auto all = limit();
    return used < all && bytes <= all - used;
  }
};

} // namespace troupe::net
