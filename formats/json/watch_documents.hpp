#pragma once

// Changes of keys as JSON.

#include "command/watch.hpp"
#include "formats/json/writer.hpp"

namespace troupe::net {

/// Which members the changes have, as the request says.
struct watch_view {
  bool values = true;
  bool previous = false;

  explicit watch_view(const watch_request& request) : values(request.values), previous(request.previous) {}
  friend bool operator==(const watch_view&, const watch_view&) = default;
};

/// Adds "revision" and "changes".
void add_events(json_writer& out, const watch_view& view, const revision_events& events);

} // namespace troupe::net
