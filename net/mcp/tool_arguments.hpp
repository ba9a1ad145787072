#pragma once

#include "base/result.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net {

/// The arguments of a call of a tool. Null and an empty string count as not given, unless the argument is
/// required, since many models fill in all that a schema has.
class tool_arguments {
public:
  /// Checks `written`, the JSON object of the arguments, against the tool's input schema (type, anyOf, enum,
  /// minimum, maximum, required), and fills in defaults. Unknown and repeated arguments are refused, and the
  /// error's text is meant for the model. A number is accepted for a string, and JSON within a string where
  /// the schema allows no string. Precondition: both texts are valid JSON, except that `written` may be
  /// empty.
  static result<tool_arguments> read(std::string_view written, std::string_view schema);

  /// Returns the argument as JSON, or an empty view if it is not given and has no default.
  std::string_view json(std::string_view name) const;
  /// Returns the characters of a string argument, or the JSON of any other. Returns nothing if json() is
  /// empty.
  std::optional<std::string> text(std::string_view name) const;
  /// Returns the argument as an unsigned integer, or nothing if it is absent or is not one. 5.0 counts as 5.
  std::optional<std::uint64_t> number(std::string_view name) const;

private:
  std::map<std::string, std::string, std::less<>> values_; ///< JSON, by name
};

} // namespace troupe::net
