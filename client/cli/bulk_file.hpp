#pragma once

// The input of `troupe bulk`.

#include "client/failure.hpp"
#include "command/transaction.hpp"

#include <string_view>

namespace troupe::client {

/// Parses the body of POST /v1/bulk, or what operations_from_line() takes: one on each line, an array of
/// them, or a single one on several lines. Deletes follow all puts. Places in a failure are those of `text`.
result<transaction> read_bulk_file(std::string_view text);

} // namespace troupe::client
