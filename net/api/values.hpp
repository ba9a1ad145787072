#pragma once

// The body of a request as a value to store.

#include "command/transaction.hpp"
#include "net/api/parsed.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net::api {

/// The type of a value according to its Content-Type and its bytes, which are checked.
parsed<media_type> classify(const std::optional<std::string>& content_type, std::string_view body,
                            std::size_t depth_max);
/// Text must be valid UTF-8 and JSON must be valid JSON.
parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max);

} // namespace troupe::net::api
