#pragma once

// The limits of one node on the requests of its clients, whichever port they come by.

#include "command/codec.hpp"
#include "command/request.hpp"

namespace troupe {

/// Checks a command and encodes it. The errors are those of validate(). An operation that carries a size
/// limit for its value gets this node's, if that is lower: a client does not know it.
result<blob> encode_checked(const command& proposed, const command_bounds& bounds);
/// The same for a command that a client has encoded, which is encoded anew if a limit is lowered.
result<command> decode_checked(blob& encoded, const command_bounds& bounds);

struct page_limits {
  std::uint32_t items_max = 0;
  std::uint32_t bytes_max = 0; ///< of keys and values; one item always fits
};
/// A page holds no more than the limits allow, whatever the client asked for; query_result::more tells it.
void limit_page(read_request& read, const page_limits& limits);

} // namespace troupe
