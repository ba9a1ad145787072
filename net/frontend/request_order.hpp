#pragma once

#include <cstddef>

namespace troupe::net {

/// The node runs requests in any order. A protocol that promises the order of a connection, as HTTP/1.1 does,
/// keeps one of these for each: reads run together, and a write runs alone. While a request may not start,
/// the protocol reads no further one, so that the queue is in the client's socket.
class request_order {
public:
  bool may_start(bool writes) const { return running_ == 0 || !(writes || write_runs_); }
  /// Precondition: may_start(writes).
  void started(bool writes) {
    ++running_;
    write_runs_ = writes;
  }
  void answered() { --running_; }

private:
  std::size_t running_ = 0;
  bool write_runs_ = false; ///< the newest request is a write, and so the only one
};

} // namespace troupe::net
