#pragma once

// The parameter `charset` of a Content-Type.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net::api {

enum class charset : std::uint8_t {
  utf8, ///< also ASCII, and no parameter
  latin1,
  other
};

/// Without quotes; empty if there is none.
std::string_view charset_label(std::string_view content_type);
/// Understands the common spellings, with or without quotes, among other parameters.
charset charset_of(std::string_view content_type);
/// Reads Latin-1 as browsers do: as Windows-1252, which has € and quotes in place of control characters.
std::string latin1_to_utf8(std::string_view text);
/// Converts JSON that is labelled as Latin-1. None for other JSON, also for UTF-8 under that label, which
/// Java libraries add by default.
std::optional<std::string> json_from_latin1(std::string_view content_type, std::string_view json);

} // namespace troupe::net::api
