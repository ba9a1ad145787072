#pragma once

// The values in the result of a transaction. With values on disk they are handles, so that a node reads them
// only for its own callers, and only if its memory has room.

#include "command/outcome.hpp"

#include <functional>

namespace troupe::storage {

/// Calls `visit` with each value that the result shows, also in nested transactions.
void for_each_value(command_result& result, const std::function<void(blob&)>& visit);

/// Returns the bytes that loading all handles of the result would read.
std::size_t bytes_on_disk(const command_result& result);

} // namespace troupe::storage
