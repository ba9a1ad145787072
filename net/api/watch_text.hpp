#pragma once

// Changes of keys as server-sent events, for GET /v1/watch and for the streams that it opens
// (net/gateway/watch_streams.hpp).

#include "command/watch.hpp"
#include "net/json/watch_documents.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::net {

/// The revision up to which a watcher that asked for what happens `from` on knows everything after this
/// answer. If that is still to come, the answer may be older, but the watcher does not go back.
revision_t watched_until(std::optional<revision_t> from, const watch_result& result);

/// One server-sent event for each revision.
std::string watch_events_text(const watch_view& view, const std::vector<revision_events>& events);
/// An event of the type `progress`, which `onmessage` does not get. If the connection breaks, the client goes
/// on after `revision`. It has data because some clients ignore the id of an event without.
std::string watch_mark_text(revision_t revision);
/// The last event of a stream whose next changes are gone.
std::string watch_compacted_text(revision_t revision);

} // namespace troupe::net
