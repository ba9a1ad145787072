#pragma once

// The input of `troupe bulk`.

#include "client/failure.hpp"
#include "command/transaction.hpp"

#include <cstdint>
#include <string_view>

namespace troupe::client {

struct bulk_file {
  transaction write;
  std::uint64_t superseded_vectors = 0; ///< see line_write
  bool has_only_model_vectors = false;  ///< Its vectors, if any, are from a dump and can be made again.
};

/// Parses the body of POST /v1/bulk, or what operations_from_line() takes: one on each line, an array of
/// them, or a single one on several lines. Deletes follow all puts. Places in a failure are those of `text`.
result<bulk_file> read_bulk_file(std::string_view text);

} // namespace troupe::client
