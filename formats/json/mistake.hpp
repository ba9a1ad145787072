#pragma once

// Explains why a text is not JSON. Boost.JSON decides that, but calls nearly everything a syntax error.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net {

struct json_mistake {
  std::size_t offset = 0; ///< of the byte to show
  std::string cause;      ///< ASCII without control characters
  bool is_limit = false;  ///< the syntax is right so far
};

/// The first violation of RFC 8259, or nesting beyond depth_max. None if there is neither. Linear time.
std::optional<json_mistake> find_json_mistake(std::string_view text, std::size_t depth_max);

} // namespace troupe::net
