#pragma once

#include "base/result.hpp"

#include <string>
#include <string_view>

namespace troupe::config {

/// "*", or the origin of a web page as a browser sends it (RFC 6454, section 6.2): in lower case, without a
/// final slash and without the default port of its scheme.
result<std::string> parse_origin(std::string_view text);

} // namespace troupe::config
