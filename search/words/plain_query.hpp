#pragma once

// What a person types into a search box: every sign is text, and nothing is an error.

#include "search/words/analyzer.hpp"
#include "search/words/query_tree.hpp"

#include <string_view>
#include <vector>

namespace troupe::search {

/// Different words of a text that are searched: the rarest ones.
inline constexpr std::size_t plain_words_max = 64;

/// A word in its place in the text.
struct typed_token {
  std::string spelling; ///< as it was typed, but folded
  std::string term;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

struct plain_query {
  /// Each a `word`, or a `phrase` of characters that follow each other without a space, as Chinese and
  /// Japanese have them. Different from each other; the weight says how often each was typed.
  std::vector<query_node> words;
  /// Of each word, as it was typed but folded; empty for a phrase.
  std::vector<std::string> spellings;
  std::vector<typed_token> tokens; ///< of the whole text, in order, with stop words
  /// The text ends with a word, which may not be complete.
  bool ends_with_word = false;
};

/// Reads at most limits::search_query_bytes_max bytes. Skips invalid UTF-8.
plain_query read_plain(std::string_view text, analyzer& words);

} // namespace troupe::search
