#pragma once

// The events of a watch as an encoded WatchResponse with nothing else, which watchers of the same keys share.

#include "command/watch.hpp"
#include "net/etcd/translation/values.hpp"

#include <string>
#include <vector>

namespace troupe::net::etcd {

struct event_kinds {
  bool puts = true;
  bool deletes = true;
};

/// The events of one revision have the order of the operations that made them.
std::string encode_events(const std::vector<revision_events>& events, event_kinds wanted);

/// The events up to a revision, and those after it.
std::pair<std::string, std::string> split_events(const std::string& encoded, revision_t last);

/// Parts of at most `bytes_max`, unless one event is larger.
std::vector<std::string> fragment_events(const std::string& encoded, std::size_t bytes_max);

} // namespace troupe::net::etcd
