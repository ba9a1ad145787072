#pragma once

// The parameter `charset` of a Content-Type.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net::api {

enum class charset : std::uint8_t {
  utf8,   ///< also ASCII, and no parameter
  latin1, ///< ISO-8859-1 or Windows-1252
  other
};

/// Returns the value of the parameter `charset` without quotes, or an empty view if there is none.
std::string_view charset_label(std::string_view content_type);
/// Returns the charset that a Content-Type names, or utf8 if it names none. Understands the common spellings,
/// with or without quotes, among other parameters.
charset charset_of(std::string_view content_type);
/// Converts Latin-1 to UTF-8. Reads it as browsers do: as Windows-1252, which has € and quotes in place of
/// control characters.
std::string latin1_to_utf8(std::string_view text);
/// Returns `json` converted to UTF-8 if the Content-Type labels it as Latin-1. Returns nothing if it is to be
/// used as it is: under any other label, or if it is valid UTF-8 despite that label, which Java libraries add
/// by default.
std::optional<std::string> json_from_latin1(std::string_view content_type, std::string_view json);

} // namespace troupe::net::api
