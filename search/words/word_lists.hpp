#pragma once

// The correct words and the stop words of languages, and the named characters of HTML. The build takes them
// from Debian's packages, with make_word_lists.py.

#include <span>
#include <string_view>
#include <vector>

namespace troupe::search {

struct word_list {
  std::string_view lines; ///< folded words in ascending order, each followed by a line feed

  /// Compares bytes, so `word` must be folded already.
  bool contains(std::string_view word) const;
  /// Returns the first `most` words with this prefix, in ascending order.
  std::vector<std::string_view> beginning_with(std::string_view beginning, std::size_t most) const;
};

/// The lists of one language. The `bare` ones have the additional spellings that result from dropping
/// accents.
struct language_lists {
  std::string_view language;
  word_list words; ///< correct words of at least four letters; may be empty
  word_list bare_words;
  word_list stop_words; ///< empty for English: see stop_words.hpp
  word_list bare_stop_words;
  word_list variants; ///< English only; each line: a word, a space, and its American or British spelling
};

std::span<const language_lists> all_language_lists();
/// Returns the lists for the full name of a language, such as "german"; "porter" gets those of English. They
/// are empty for a language that has none.
language_lists lists_of_language(std::string_view language);

struct html_entity {
  std::string_view name; ///< without & and ;
  std::string_view text;
};

/// Returns all named character references, in ascending order of name.
std::span<const html_entity> html_entities();

} // namespace troupe::search
