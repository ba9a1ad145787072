#pragma once

// Reads names, signs and values from a query. Copy a scanner to look ahead.

#include "search/words/query_lexer.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

/// Length of the white space or control character at `at` of a text in UTF-8; 0: there is none.
std::size_t space_at(std::string_view text, std::size_t at);

/// The text must be UTF-8. A function that finds nothing does not move.
class query_scanner {
public:
  query_scanner(std::string_view text, std::size_t at) : text_(text), at_(at) {}

  std::uint32_t at() const { return static_cast<std::uint32_t>(at_); }
  std::string_view rest() const { return text_.substr(at_); }
  /// Whether a condition may end here: before a space, a closing parenthesis, && or ||, or the end.
  bool at_boundary() const;
  bool at_quote() const;
  /// Returns whether there was any.
  bool skip_space();

  /// The sign, after any space.
  bool take(std::string_view sign);
  /// The whole word, after any space.
  bool take_capitals(std::string_view word);
  bool take_any_case(std::string_view word);
  /// A comparison operator after any space, as troupe spells it: "!=" for "<>". Empty: there is none.
  std::string_view comparison();

  /// A text in quotation marks of any kind. Only "double" ones never hold a number (lexeme::loose).
  std::optional<lexeme> quoted();
  /// The name of a field, with or without quotation marks.
  std::optional<lexeme> name();
  /// A value after any space. Without quotation marks it ends at a boundary, at one of `stops` (a dot stands
  /// for two), at an opening parenthesis or a double quotation mark; only a time may have spaces.
  std::optional<lexeme> value(std::string_view stops = {});

private:
  std::size_t name_end() const;
  bool take_word(std::string_view word, bool any_case);
  void skip_bare(std::string_view stops);
  lexeme word_from(std::size_t begin) const;

  std::string_view text_;
  std::size_t at_;
};

} // namespace troupe::search
