#pragma once

// Chooses the values of a facet by what somebody types: facet_request::query.

#include "search/documents/pace.hpp"
#include "search/words/analyzer.hpp"

namespace troupe::search {

/// Refers to the text and the analyzer.
class facet_query {
public:
  facet_query(std::string_view text, analyzer& words, pace pacing);

  /// Whether each typed word begins a word of the value, or is a form of one, whatever spaces and apostrophes
  /// either has. A text without words has to be in the value as it is.
  bool operator()(std::string_view value);

private:
  struct typed_word {
    std::vector<std::string> beginnings;
    std::vector<std::string> continuations; ///< see hangul_continuations()
    std::string term;

    bool begins(std::string_view word) const;
  };

  bool has(const typed_word& typed) const;

  std::string_view text_;
  analyzer* words_;
  pace pacing_;
  std::vector<typed_word> typed_;
  std::string typed_joined_;
  // Of the current value:
  std::vector<token> tokens_;
  std::string joined_;              ///< its words, so that "redb" begins "Red Bull"
  std::vector<std::size_t> starts_; ///< of the words in `joined_`
};

} // namespace troupe::search
