#pragma once

// A JSON value with only some of its members.

#include "command/search.hpp"

#include <span>
#include <string>

namespace troupe::search {

/// Leaves in the value of the hit the members with these paths ("author.name"), in the order and the spelling
/// of the value. Paths lead through arrays. Without paths, and for a value that is no JSON object or array,
/// nothing changes.
void select_members(search_hit& hit, std::span<const std::string> paths);

} // namespace troupe::search
