#pragma once

// The fields in which an index keeps what it has derived from the fields of a value.

#include <string>
#include <string_view>

namespace troupe::search {

/// Begins the names of internal fields. Neither this byte nor those that follow it below occur in UTF-8.
inline constexpr char internal_mark = '\xFF';

/// A document has a boolean in this field if it is meant as a record, but cannot be read as one. The boolean
/// is true if its words are unknown too.
inline constexpr std::string_view unreadable_field = "\xFF\xFF";

/// Its numbers are the points in `field`, and it has a boolean for anything there that is not a valid point.
inline std::string points_field(std::string_view field) {
  return internal_mark + std::string{field};
}

/// Its numbers are those of the numerals in `field` (scalars.hpp). It has a boolean if one of them is
/// rounded.
inline std::string numerals_field(std::string_view field) {
  return std::string{"\xFF\xFE"}.append(field);
}

/// It has the boolean false if `field` has null, [] or {}, and true if `field` has several objects.
inline std::string shape_field(std::string_view field) {
  return std::string{"\xFF\xFD"}.append(field);
}

} // namespace troupe::search
