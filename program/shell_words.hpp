#pragma once

// Writes commands that a user can paste into a POSIX shell.

#include "base/ascii.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// Quotes the text, unless a shell reads it as one literal word anyway.
inline std::string shell_word(std::string_view text) {
  const auto is_plain = [](char c) {
    return ascii::is_letter(c) || ascii::is_digit(c) ||
           std::string_view{"-_./:,=@%+"}.find(c) != std::string_view::npos;
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string{text};
  std::string quoted = "'";
  for (const char c : text)
    quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

inline std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const auto& word : words)
    line.append(line.empty() ? "" : " ").append(shell_word(word));
  return line;
}

} // namespace troupe
