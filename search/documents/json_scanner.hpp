#pragma once

// Reports each scalar of a JSON text (RFC 8259) with its path, in one pass and without a tree. Uses the event
// parser of Boost.JSON.

#include "base/json_number.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Receives the scalars. Views are valid during the call.
class json_listener {
public:
  virtual ~json_listener() = default;
  /// `path`: member names from the outermost to the innermost, joined with dots. Elements of an array have
  /// the path of the array.
  virtual void on_string(std::string_view path, std::string_view value) = 0;
  virtual void on_number(std::string_view path, json_number value) = 0;
  virtual void on_boolean(std::string_view path, bool value) = 0;
  /// In place of a scalar that is beyond the limits.
  virtual void on_omitted() {}
};

struct json_limits {
  std::size_t depth_max = 64;       ///< scalars inside more arrays and objects than this are not reported
  std::size_t path_bytes_max = 256; ///< nor are scalars with a longer path
};

/// Deeper nesting is refused, because the parser uses stack for each level.
inline constexpr std::size_t json_nesting_max = 1'024;

/// Reports the scalars of a JSON text to the listener. False if the text is not one JSON value, or nested
/// deeper than json_nesting_max; the caller then drops what was reported. Numbers that a double cannot hold
/// are not reported. Precondition: the text is UTF-8.
bool scan_json(std::string_view text, const json_limits& limits, json_listener& listener);

} // namespace troupe::search
