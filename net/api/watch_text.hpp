#pragma once

// Changes of keys as JSON and as server-sent events, for GET /v1/watch and for the streams that it opens
// (net/gateway/watch_streams.hpp).

#include "command/watch.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::net {

/// Which members the changes have, as the request says.
struct watch_view {
  bool values = true;
  bool previous = false;

  explicit watch_view(const watch_request& request) : values(request.values), previous(request.previous) {}
  friend bool operator==(const watch_view&, const watch_view&) = default;
};

/// The revision up to which a watcher that asked for what happens `from` on knows everything after this
/// answer. If that is still to come, the answer may be older, but the watcher does not go back.
revision_t watched_until(std::optional<revision_t> from, const watch_result& result);

/// {"revision":..,"changes":[..]}
void append_revision(std::string& out, const watch_view& view, const revision_events& events);

/// One server-sent event for each revision.
std::string watch_events_text(const watch_view& view, const std::vector<revision_events>& events);
/// An event of the type `progress`, which `onmessage` does not get. If the connection breaks, the client goes
/// on after `revision`. It has data because some clients ignore the id of an event without.
std::string watch_mark_text(revision_t revision);
/// The last event of a stream whose next changes are gone.
std::string watch_compacted_text(revision_t revision);

} // namespace troupe::net
