#pragma once

// A watch for ordinary programs; client::watch() makes it.

#include "client/watch_chain.hpp"

#include <chrono>
#include <cstddef>
#include <optional>

namespace troupe::client {

class client;

/// Has no thread: the events are asked for while the program waits for them. Belongs to one thread, and must
/// not outlive its client.
class watcher {
public:
  /// Returns what happened at the next revision with changes, in order and without gaps. Waits for it, also
  /// over changes of nodes and leaders. Failures:
  /// * timed_out: nothing happened for `wait`. Call again to go on.
  /// * compacted: the next changes are no longer in the history, or the cluster was replaced by another one.
  ///   Read the keys at revision(), which may be lower than before, and call again.
  /// * invalid: the filter is wrong, or the client cannot be used.
  /// * unavailable, timed_out without `wait`: no node could be reached from the beginning.
  ///
  /// `wait` also bounds each request, but leaves it at least a second.
  result<revision_events> next(std::optional<std::chrono::milliseconds> wait = std::nullopt);

  /// Everything up to here was returned: another watch goes on with `from` = revision + 1. None if the watch
  /// could not begin.
  std::optional<revision_t> revision() const;

private:
  friend class client;
  watcher(client& store, watch_keys what);

  client* store_;
  watch_chain chain_;
  watch_result::events_pointer events_; ///< received
  std::size_t returned_ = 0;            ///< of them
  std::optional<failure> failed_start_; ///< for the first next()
};

} // namespace troupe::client
