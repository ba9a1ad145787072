#pragma once

// Names of media types, and which bytes a value of each may have.

#include "base/result.hpp"
#include "command/transaction.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace troupe::net {

/// Without the blanks at both ends.
std::string_view trim(std::string_view text);
/// The type and subtype of a Content-Type or of one element of Accept, in lower case. What follows the first
/// semicolon goes to `parameters`.
std::string essence(std::string_view value, std::string_view* parameters = nullptr);

/// Text must be valid UTF-8, and JSON valid JSON that is nested at most `depth_max` deep.
result<void> validate_value(media_type type, std::string_view bytes, std::size_t depth_max);

} // namespace troupe::net
