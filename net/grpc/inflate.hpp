#pragma once

#include "base/result.hpp"

#include <string>
#include <string_view>

namespace troupe::net {

/// Decompresses a message in the format of gzip or zlib. errc::too_large as soon as it has more than
/// `bytes_max`, errc::corrupt for other input, errc::unavailable without memory.
result<std::string> inflate_message(std::string_view compressed, std::size_t bytes_max);

} // namespace troupe::net
