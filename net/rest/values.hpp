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

/// Returns the body as a checked value, whose type follows from the Content-Type:
/// - Any text type is text. Latin-1 is converted to UTF-8, unless it begins with a UTF-8 byte order mark.
/// - application/json is JSON. It is converted as json_from_latin1() says, or else loses its byte order mark.
/// - With no Content-Type, UTF-8 without control characters other than tabs and line ends is text.
/// - With curl's default, application/x-www-form-urlencoded, any UTF-8 is text.
/// - Everything else is bytes.
/// Refuses with 415 a Content-Type without a slash or text in another charset, and otherwise as
/// check_value() does.
parsed<typed_value> value_in_body(const std::optional<std::string>& content_type, std::string_view body,
                                  std::size_t depth_max);
/// Refuses with 400 text that is not UTF-8, and JSON that is invalid or nested deeper than `depth_max`. Bytes
/// always pass.
parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max);

} // namespace troupe::net::api
