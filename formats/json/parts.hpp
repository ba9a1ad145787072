#pragma once

// The parts of JSON that check_json() has accepted, as they were written. Nothing is copied, and numbers keep
// all their digits.

#include "base/json_cursor.hpp"

#include <optional>

namespace troupe::net {

/// Calls use(name, value) for each member of an object, and with an empty name for each element of an array.
template <class Use>
void each_json_part(std::string_view json, Use use) {
  json_cursor in{json};
  in.blanks();
  const bool named = in.sees('{');
  if (!named && !in.sees('[')) return;
  in.elements([&] {
    const auto name = named ? unescaped(in.name()) : std::string{};
    use(name, in.value());
    return true;
  });
}

/// The last member with this name; empty: there is none.
inline std::string_view json_member(std::string_view object, std::string_view name) {
  std::string_view found;
  each_json_part(object, [&](const std::string& other, std::string_view value) {
    if (other == name) found = value;
  });
  return found;
}

/// The characters of that member; none unless it is a string.
inline std::optional<std::string> json_string_member(std::string_view object, std::string_view name) {
  const auto value = json_member(object, name);
  return value.starts_with('"') ? std::optional{unescaped(value)} : std::nullopt;
}

/// A string's characters, or the JSON of anything else.
inline std::string json_as_text(std::string_view value) {
  return value.starts_with('"') ? unescaped(value) : std::string{value};
}

} // namespace troupe::net
