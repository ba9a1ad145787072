#pragma once

// Writes a string so that both TOML and JSON read it.

#include <string>
#include <string_view>

namespace troupe::config {

inline std::string toml_text(std::string_view text) {
  std::string out = "\"";
  for (char c : text) {
    if (static_cast<unsigned char>(c) < ' ' || c == '\x7f') {
      constexpr std::string_view digits = "0123456789ABCDEF";
      out.append("\\u00") += digits[static_cast<unsigned char>(c) >> 4];
      out += digits[static_cast<unsigned char>(c) & 15];
      continue;
    }
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + '"';
}

} // namespace troupe::config
