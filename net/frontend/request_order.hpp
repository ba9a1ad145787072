#pragma once

#include <cstddef>

namespace troupe::net {

/// Keeps the requests of one connection in order: reads run together, and a write runs alone. The node runs
/// requests in any order, so a protocol that promises an order, as HTTP/1.1 does, keeps one of these for each
/// connection. While a request may not start, the protocol reads no further one, so that the queue is in the
/// client's socket.
class request_order {
public:
  /// Returns whether the next request may start now: if none runs, or if it and all running ones only read.
  bool may_start(bool writes) const { return running_ == 0 || !(writes || write_runs_); }
  /// Records that a request has started. Precondition: may_start(writes).
  void started(bool writes) {
    ++running_;
    write_runs_ = writes;
  }
  /// Records that one of the started requests has been answered.
  void answered() { --running_; }

private:
  std::size_t running_ = 0;
  bool write_runs_ = false; ///< the newest request is a write, and so the only one
};

} // namespace troupe::net
