#pragma once

// The events of a watch as an encoded WatchResponse with nothing else, which watchers of the same keys share.

#include "command/watch.hpp"
#include "net/etcd/translation/values.hpp"

#include <string>
#include <vector>

namespace troupe::net::etcd {

/// The kinds of events that a watcher wants.
struct event_kinds {
  bool puts = true;
  bool deletes = true;
};

/// Encodes the events of the wanted kinds, and returns an empty string if there are none. The events of one
/// revision get the order of the operations that made them.
std::string encode_events(const std::vector<revision_events>& events, event_kinds wanted);

/// Splits a result of encode_events() into the events up to and including revision `last`, and those after
/// it. Either part may be empty.
std::pair<std::string, std::string> split_events(const std::string& encoded, revision_t last);

/// Splits a result of encode_events() into parts of whole events, with at most `bytes_max` each. An event
/// that is larger gets a part of its own.
std::vector<std::string> fragment_events(const std::string& encoded, std::size_t bytes_max);

} // namespace troupe::net::etcd
