#pragma once

#include "base/result.hpp"

#include <string>
#include <string_view>

namespace troupe::net {

/// Decompresses a message in the format of gzip or zlib. Fails with errc::too_large as soon as the output
/// exceeds `bytes_max`, with errc::corrupt if the input is invalid, incomplete or followed by other bytes,
/// and with errc::unavailable if zlib cannot be set up for lack of memory.
result<std::string> inflate_message(std::string_view compressed, std::size_t bytes_max);

} // namespace troupe::net
