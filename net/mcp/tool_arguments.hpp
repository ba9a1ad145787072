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
  /// Checks type, enum, minimum, maximum and required, and fills in defaults. Both texts are checked JSON.
  static result<tool_arguments> read(std::string_view written, std::string_view schema);

  /// Empty: it is not given.
  std::string_view json(std::string_view name) const;
  /// A string's characters, or the JSON of anything else.
  std::optional<std::string> text(std::string_view name) const;
  std::optional<std::uint64_t> number(std::string_view name) const;

private:
  std::map<std::string, std::string, std::less<>> values_;
};

} // namespace troupe::net
