#pragma once

#include "base/ascii.hpp"

#include <string_view>

namespace troupe {

/// Returns whether keys of other directories may have the prefix, as "shopping/1" has "shop".
inline bool ends_within_word(std::string_view prefix) {
  if (prefix.empty()) return false;
  const char last = prefix.back();
  return static_cast<unsigned char>(last) >= 0x80 || ascii::is_letter(last) || ascii::is_digit(last);
}

} // namespace troupe
