#pragma once

// Reads names, signs and values from a query. Copy a scanner to look ahead.

#include "search/words/query_lexer.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

/// Returns the length in bytes of the white space or control character at `at` of a text in UTF-8, or 0 if
/// there is none.
std::size_t space_at(std::string_view text, std::size_t at);

/// A byte offset in a text, which must be UTF-8 and outlive the scanner. The functions that read something
/// advance past it. One that finds nothing does not move.
class query_scanner {
public:
  query_scanner(std::string_view text, std::size_t at) : text_(text), at_(at) {}

  std::uint32_t at() const { return static_cast<std::uint32_t>(at_); }
  std::string_view rest() const { return text_.substr(at_); }
  /// Returns whether a condition may end here: before a space, a closing parenthesis, && or ||, or at the
  /// end.
  bool at_boundary() const;
  /// Returns whether an opening quotation mark of any kind follows directly, whether or not it is closed.
  bool at_quote() const;
  /// Skips white space and control characters, and returns whether there were any.
  bool skip_space();

  /// Skips any space and then `sign`. Returns false if that does not follow.
  bool take(std::string_view sign);
  /// Skips any space and then the whole word, in exactly this letter case. Returns false if it does not
  /// follow.
  bool take_capitals(std::string_view word);
  /// Does the same, but ignores the case of ASCII letters.
  bool take_any_case(std::string_view word);
  /// Reads a comparison operator after any space, and returns it as troupe spells it, such as "!=" for "<>".
  /// Returns an empty text if there is none.
  std::string_view comparison();

  /// Reads a text in quotation marks of any kind, without skipping space. The lexeme has it without the
  /// marks. A backslash escapes only the closing mark and itself, and within '...' a doubled ' stands for
  /// one. Returns nothing if no such text begins here, or it is not closed. Marks other than `"` have to
  /// close within 1,024 bytes, and do not close before an ASCII letter or digit, as in 'O'Brien'. In single
  /// quotes or backticks the text may also stand for a number (lexeme::loose).
  std::optional<lexeme> quoted();
  /// Reads the name of a field, with or without quotation marks, without skipping space. Returns nothing if
  /// the quotation marks are not closed, or a name without them fails is_field_name().
  std::optional<lexeme> name();
  /// Reads a value after any space, or returns nothing if none follows. Without quotation marks it ends where
  /// at_boundary() holds, at an opening parenthesis, at a double quotation mark, or at one of the characters
  /// in `stops`, where a dot stands for "..". Only a time may then contain spaces. An unclosed mark other
  /// than `"` is read as part of such a value.
  std::optional<lexeme> value(std::string_view stops = {});

private:
  /// Returns the offset at which the run of name characters from here ends.
  std::size_t name_end() const;
  /// Implements take_capitals() and, with `any_case`, take_any_case().
  bool take_word(std::string_view word, bool any_case);
  /// Advances to the end of a value without quotation marks; see value().
  void skip_bare(std::string_view stops);
  /// Returns a lexeme of type `word` for the text from `begin` to the current position.
  lexeme word_from(std::size_t begin) const;

  std::string_view text_;
  std::size_t at_;
};

} // namespace troupe::search
