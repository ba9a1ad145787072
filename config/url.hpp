#pragma once

// Splits a URL into its parts. Boost.URL 1.81 ends a host name that begins with four numbers, such as
// "10.0.0.1.example.org", behind the fourth one and takes the rest for the path.

#include <optional>
#include <string>
#include <string_view>

namespace troupe::config {

/// The parts of "scheme://authority/path?query#fragment" (RFC 3986 §3). They are not checked.
struct url_parts {
  std::string scheme;         ///< in lower case
  std::string_view authority; ///< user, host and port
  std::string_view rest;      ///< begins with '/', '?' or '#', or is empty
};

/// Nothing if the text does not begin with a scheme and "://". The parts refer to the text.
std::optional<url_parts> split_url(std::string_view text);

/// For messages: a query string may have a key in it.
std::string without_query(std::string_view url);

} // namespace troupe::config
