#pragma once

// The target of a request: its path and query.

#include "base/result.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::net {

/// Decoded segments and parameters. Keys may have any bytes, so the text may not be UTF-8.
struct http_target {
  std::vector<std::string> segments; ///< of the path; "/v1/kv/" ends with an empty one, "/" has none
  std::vector<std::pair<std::string, std::string>> parameters; ///< a "+" in a value is decoded as a blank

  /// The value of a parameter; none when it is not given.
  std::optional<std::string_view> parameter(std::string_view name) const;
  /// errc::invalid_argument when a parameter is not among `known`, or is given twice.
  result<void> allow(std::span<const std::string_view> known) const;
  /// The target as a URL that is the same for every spelling: only letters, digits and `-._~` stand for
  /// themselves, and hexadecimal digits are large.
  std::string canonical() const;
};

/// errc::invalid_argument for a target that is not valid by RFC 3986, such as one with a blank or with wrong
/// percent-encoding. But the printable characters that the RFC forbids, like `|`, stand for themselves.
result<http_target> parse_target(std::string_view target);

} // namespace troupe::net
