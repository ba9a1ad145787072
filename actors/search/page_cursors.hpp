#pragma once

// The cursors that hold their search and the position of the last hit, so that any node can find the next
// page. One that begins with live_cursor_mark has nothing else. One into a snapshot begins with the cursor of
// kept_results, and a dot follows that.

#include "command/search.hpp"

namespace troupe {

/// Returns the part of a cursor that kept_results knows.
std::string_view kept_part(std::string_view cursor);

/// Returns the cursor of the page of this search that begins at `start`. A snapshot ends after
/// limits::search_results_max hits. Until then the cursor leaves out a long search, so that it fits into a
/// URL.
std::string cursor_at(search_request search, const page_start& start);

/// Returns the search that finds the page which a request with a cursor asks for, or nothing if the cursor
/// holds none. Anybody can make a cursor, so check and authorise that search like any other.
std::optional<search_request> resumed_search(const search_request& with_cursor);

} // namespace troupe
