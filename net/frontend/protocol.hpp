#pragma once

#include "base/result.hpp"

#include <vector>

namespace prometheus {
struct MetricFamily;
}

namespace troupe::net {

/// A server on the event loop that parses requests, gives them to the front end, and renders the answers.
/// event_loop::serve() makes it. The front end calls the functions from listen() to close() in their order;
/// after close() it may begin again with listen(). Most pass the call on to the protocol's listener
/// (net/transport/listener.hpp).
class protocol {
public:
  virtual ~protocol() = default;

  /// Binds the port; after a restart the same one. It is called before the loop runs.
  virtual result<void> listen() = 0;
  /// Begins to accept connections.
  virtual void start() = 0;
  /// Stops accepting connections and requests, because the node stops. The front end answers or refuses the
  /// open requests within 200 ms.
  virtual void drain() = 0;
  /// Returns whether all answers have been written. A stopping node waits up to 100 ms more for that.
  virtual bool idle() const = 0;
  /// Closes every connection, and drops the protocol's timers. It may be called at any time, also without
  /// drain(). The handlers of open requests and the sinks of open watches are called right after it.
  virtual void close() = 0;

  /// Brings the protocol's metrics in the registry up to date, just before they are read.
  virtual void update_metrics() {}
  /// May append metrics that are not in the registry. The argument holds those that were collected from it
  /// after update_metrics().
  virtual void add_metrics(std::vector<prometheus::MetricFamily>&) const {}
};

} // namespace troupe::net
