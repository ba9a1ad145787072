#pragma once

// Chooses the values of a facet by what somebody types: facet_request::query.

#include "search/documents/pace.hpp"
#include "search/words/analyzer.hpp"

namespace troupe::search {

/// A predicate on facet values. The text and the analyzer must outlive it.
class facet_query {
public:
  facet_query(std::string_view text, analyzer& words, pace pacing);

  /// Returns whether each typed word begins a word of the value, or has the same stem as one. A typed word
  /// may run across spaces and apostrophes of the value. It is also enough that the typed words, joined,
  /// begin the joined words of the value. A typed text without words must occur in the value literally.
  bool operator()(std::string_view value);

private:
  struct typed_word {
    std::vector<std::string> beginnings;    ///< the word, and its other spellings
    std::vector<std::string> continuations; ///< see hangul_continuations()
    std::string term;                       ///< its stem

    /// Returns whether `word` starts with one of the beginnings or continuations.
    bool begins(std::string_view word) const;
  };

  /// Returns whether the typed word begins a word of the current value, or has the same stem as one.
  bool has(const typed_word& typed) const;

  std::string_view text_;
  analyzer* words_;
  pace pacing_;
  std::vector<typed_word> typed_;
  std::string typed_joined_; ///< the typed words without spaces
  // Of the current value:
  std::vector<token> tokens_;
  std::string joined_;              ///< its words without spaces, so that "redb" begins "Red Bull"
  std::vector<std::size_t> starts_; ///< the offsets of the words in `joined_`
};

} // namespace troupe::search
