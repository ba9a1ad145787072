#pragma once

// Cuts a JSON value down to some of its members, for search_request::select.

#include "command/search.hpp"

#include <span>
#include <string>

namespace troupe::search {

/// Removes from the hit's value all members but those with these paths, such as "author.name". The rest keeps
/// its order and spelling. Paths lead through arrays, and the objects and arrays on the way stay even if they
/// become empty. Nothing changes without paths, or if the value is not a JSON object or array.
void select_members(search_hit& hit, std::span<const std::string> paths);

} // namespace troupe::search
