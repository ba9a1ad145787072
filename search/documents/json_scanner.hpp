#pragma once

// Reports each scalar of a JSON text (RFC 8259) with its path, in one pass, without a tree and at any depth.
// It reads by json_cursor, so it takes all that the checks of a write take.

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
  virtual void on_string(std::string_view /*path*/, std::string_view /*value*/) {}
  virtual void on_number(std::string_view /*path*/, json_number /*value*/) {}
  virtual void on_boolean(std::string_view /*path*/, bool /*value*/) {}
  /// For null, [] and {}.
  virtual void on_empty(std::string_view /*path*/) {}
  /// For each object of an array but the first.
  virtual void on_further_object(std::string_view /*path*/) {}
};

/// The longest path by which a field can be named. A member whose path would be longer is reported as the
/// member "…" of the innermost object that has such a path.
inline constexpr std::size_t field_bytes_max = 256;
/// The readers of points and of selected members use stack for each level, and pass over what is deeper.
inline constexpr std::size_t json_recursion_max = 1'024;

/// Some editors begin a file with a byte order mark, which is no part of its JSON.
constexpr std::string_view without_utf8_mark(std::string_view text) {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(mark) ? mark.size() : 0);
}

/// Reports all scalars of a JSON text to the listener. A number that no double can hold is reported as a
/// string, and half a surrogate pair as U+FFFD. False if the text is not one JSON value; the caller then
/// drops what was reported. Precondition: the text is UTF-8.
bool scan_json(std::string_view text, json_listener& listener);

} // namespace troupe::search
