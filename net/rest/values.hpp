#pragma once

// The body of a request as a value to store.

#include "command/transaction.hpp"
#include "net/http/parsed.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net::api {

struct typed_value {
  blob bytes;
  media_type type;
};

/// The checked value, with the type that its Content-Type and its bytes imply. Latin-1 is converted, and JSON
/// loses its byte order mark.
parsed<typed_value> value_in_body(const std::optional<std::string>& content_type, std::string_view body,
                                  std::size_t depth_max);
/// Text must be valid UTF-8 and JSON must be valid JSON.
parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max);

} // namespace troupe::net::api
