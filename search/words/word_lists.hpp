#pragma once

// The correct words and the stop words of languages, and the named characters of HTML. The build takes them
// from Debian's packages, with make_word_lists.py.

#include <span>
#include <string_view>
#include <vector>

namespace troupe::search {

struct word_list {
  std::string_view lines; ///< folded words in ascending order, each followed by a line feed

  bool contains(std::string_view word) const;
  /// The first `most` words with this beginning.
  std::vector<std::string_view> beginning_with(std::string_view beginning, std::size_t most) const;
};

/// The `bare` lists have the further spellings without accents.
struct language_lists {
  std::string_view language;
  word_list words; ///< of at least four letters
  word_list bare_words;
  word_list stop_words; ///< empty for English: see stop_words.hpp
  word_list bare_stop_words;
  word_list variants; ///< a word, a space, and another correct spelling of it
};

std::span<const language_lists> all_language_lists();
/// By the full name of a language. Its lists are empty if there are none.
language_lists lists_of_language(std::string_view language);

struct html_entity {
  std::string_view name; ///< without & and ;
  std::string_view text;
};

/// Ascending by name.
std::span<const html_entity> html_entities();

} // namespace troupe::search
