#pragma once

// A search worker's cache of the completions of prefixes and of the matches of phrases. It holds until a
// document changes.

#include "search/text/postings/found_match.hpp"

#include <array>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace troupe::search {

class inverted_index;

/// A word that begins with what was typed.
struct completion {
  std::uint32_t term = 0;
  std::uint32_t added_bytes = 0; ///< how much longer the word is than what was typed
};

/// For each word of a phrase, its term number and its position minus that of the first word. The pairs are in
/// ascending order, not in that of the words.
using phrase_terms = std::vector<std::pair<std::uint32_t, std::uint32_t>>;
using phrase_finder = std::function<std::vector<found_match>()>;

/// All calls must pass the same index.
class recent_lists {
public:
  /// Returns the completions of this prefix, from the cache or else from the caller's find(). Only long lists
  /// are cached, until a document changes. The prefix is the whole key, so the result of find() must not
  /// depend on which documents a view hides.
  std::vector<completion> completions_of(const inverted_index& index, std::string_view beginning,
                                         const std::function<std::vector<completion>()>& find);
  /// Returns the matches of this phrase, from the cache or else from the caller's find(). One search asks up
  /// to three times, so the latest few results are cached until a document changes, unless they are very
  /// long. The phrase is the whole key, so find() must search all fields alike, and include the documents
  /// that a view hides.
  std::vector<found_match> phrase_matches(const inverted_index& index, const phrase_terms& phrase,
                                          const phrase_finder& find);

  std::uint64_t memory_bytes() const;

private:
  /// Clears the cached completions and phrases if a document has changed since the last call.
  void drop_outdated_lists(const inverted_index& index);

  std::map<std::string, std::vector<completion>, std::less<>> completions_; ///< by beginning
  std::vector<std::pair<phrase_terms, std::vector<found_match>>> phrases_;  ///< the oldest first
  /// The slot table's end(), documents() and renumberings() at the last drop_outdated_lists().
  std::array<std::uint64_t, 3> listed_at_{};
};

} // namespace troupe::search
