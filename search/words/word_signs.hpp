#pragma once

// Signs that belong to a word, although Unicode's boundaries leave them out: C++, C#, A+, .NET and 120×170.

#include "base/ascii.hpp"
#include "search/words/word_break.hpp"

namespace troupe::search {

inline constexpr std::string_view multiplication_sign = "\u00D7";

/// Widens the word by such signs. `from` is the end of the word before it.
void add_signs(std::string_view text, std::size_t from, word_range& word);

/// As find_word(), with these signs.
inline bool find_word_with_signs(std::string_view text, std::size_t from, word_range& out) {
  if (!find_word(text, from, out)) return false;
  const char next = out.end < text.size() ? text[out.end] : ' ';
  if (next == '+' || next == '#' || next == multiplication_sign[0] ||
      (out.begin > from && text[out.begin - 1] == '.'))
    add_signs(text, from, out);
  return true;
}

} // namespace troupe::search
