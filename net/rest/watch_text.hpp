#pragma once

// Changes of keys as server-sent events, for GET /v1/watch and for the streams that it opens
// (net/frontend/watch_streams.hpp).

#include "formats/json/watch_documents.hpp"
#include "net/frontend/reply_handler.hpp"

#include <string>
#include <vector>

namespace troupe::net {

/// One server-sent event for each revision.
std::string watch_events_text(const watch_view& view, const std::vector<revision_events>& events);
/// An event of the type `progress`, which `onmessage` does not get. If the connection breaks, the client goes
/// on after `revision`. It has data because some clients ignore the id of an event without.
std::string watch_mark_text(revision_t revision);
/// The last event of a stream, for watch_sink::on_end(): its next changes are gone, or its token is refused.
/// Otherwise there is none, and the client connects again.
std::string watch_end_text(const answer_body& why);

} // namespace troupe::net
