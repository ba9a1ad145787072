#pragma once

// What a search worker caches of an index for later searches. Above all these are unions of posting lists:
// the documents with any of the many terms that a prefix stands for, or with one frequent term. Reading so
// many postings takes milliseconds, and people type the same again and again. So the costliest unions are
// kept, and are brought up to date when they are used again; writes need not know of them.

#include "search/text/postings/found_match.hpp"
#include "search/text/slot_set.hpp"

#include <array>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace troupe::search {

class inverted_index;

/// A word that begins with what was typed.
struct completion {
  std::uint32_t term = 0;
  std::uint32_t added_bytes = 0; ///< how much longer the word is than what was typed
};

/// The terms of a phrase in ascending order, each with its distance from the first word.
using phrase_terms = std::vector<std::pair<std::uint32_t, std::uint32_t>>;
using phrase_finder = std::function<std::vector<found_match>()>;

class term_unions {
public:
  /// How many unions are cached, and how many lists of completions. A union takes a bit for every slot and
  /// every term.
  static constexpr std::size_t kept_max = 64;

  /// Returns the live slots with any of these terms. `name` selects the cached union to start from, and never
  /// changes the result. All calls must pass the same index.
  slot_set of(const inverted_index& index, pace pacing, const std::string& name,
              std::span<const std::uint32_t> terms);
  /// Returns the completions of this prefix, from the cache or else from the caller's find(). Only long lists
  /// are cached, until a document changes.
  std::vector<completion> completions_of(const inverted_index& index, std::string_view beginning,
                                         const std::function<std::vector<completion>()>& find);
  /// Returns the matches of this phrase, from the cache or else from the caller's find(). One search asks up
  /// to three times, so the latest few results are cached until a document changes, unless they are very
  /// long.
  std::vector<found_match> phrase_matches(const inverted_index& index, const phrase_terms& phrase,
                                          const phrase_finder& find);

  std::uint64_t memory_bytes() const;

private:
  /// A cached union.
  struct kept {
    std::string name;
    slot_set terms{0}; ///< a set of term numbers, not of slots
    slot_set slots{0};
    std::size_t postings = 0; ///< about how many were read for it; the cheapest union is evicted first
    // The state of the slot table when `slots` was last brought up to date.
    slot_t end = 0;
    std::uint64_t renumberings = 0;
  };

  /// Removes the union with this name from the cache and returns it, so that an abandoned search leaves no
  /// half-updated entry. Returns an empty union if there is none that can cheaply be updated to these terms.
  kept take(const inverted_index& index, const std::string& name, const slot_set& terms);
  /// Caches the union in place of one with the same name, and evicts the cheapest if there are too many.
  void keep(kept one);
  /// Clears the cached completions and phrases if a document has changed since the last call.
  void drop_outdated_lists(const inverted_index& index);

  std::vector<kept> kept_;
  std::map<std::string, std::vector<completion>, std::less<>> completions_; ///< by beginning
  std::vector<std::pair<phrase_terms, std::vector<found_match>>> phrases_;  ///< the oldest first
  /// The slot table's end(), documents() and renumberings() at the last drop_outdated_lists().
  std::array<std::uint64_t, 3> listed_at_{};
};

} // namespace troupe::search
