#pragma once

#include "base/result.hpp"

#include <vector>

namespace prometheus {
struct MetricFamily;
}

namespace troupe::net {

/// A server on the event loop that parses requests, gives them to the front end, and renders the answers.
/// event_loop::serve() makes it. It goes through these functions in their order; after close() it may begin
/// again with listen(). Most pass the call on to its listener (net/transport/listener.hpp).
class protocol {
public:
  virtual ~protocol() = default;

  /// Binds the port; after a restart the same one. The loop does not run yet.
  virtual result<void> listen() = 0;
  virtual void start() = 0;
  /// The node stops: accept no more connections and requests. Open requests are answered within 200 ms.
  virtual void drain() = 0;
  /// Whether all is written. The stop waits another 100 ms for that.
  virtual bool idle() const = 0;
  /// Closes every connection, and drops its timers. May come at any time. The handlers of open requests and
  /// the sinks of open watches are called right after it.
  virtual void close() = 0;

  /// The metrics are about to be read.
  virtual void update_metrics() {}
  /// Then it may add some that are not in the registry. The argument has those that are.
  virtual void add_metrics(std::vector<prometheus::MetricFamily>&) const {}
};

} // namespace troupe::net
