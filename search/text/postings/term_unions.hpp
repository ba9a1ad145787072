#pragma once

// What a search worker keeps of an index for later searches. Above all, these are the documents with any of
// many terms, as the first letters of a word stand for, or with one frequent term. Reading so many postings
// takes milliseconds, and people type the same again and again. So the costliest unions are kept, and follow
// the index when they are used again; writes need not know of them.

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
  std::uint32_t added_bytes = 0;
};

/// The terms of a phrase in ascending order, each with its distance from the first word.
using phrase_terms = std::vector<std::pair<std::uint32_t, std::uint32_t>>;
using phrase_finder = std::function<std::vector<found_match>()>;

class term_unions {
public:
  /// Each takes a bit for every slot and every term.
  static constexpr std::size_t kept_max = 64;

  /// The live slots with any of these terms. `name` only says which former result is likely to be similar.
  /// All calls must pass the same index.
  slot_set of(const inverted_index& index, pace pacing, const std::string& name,
              std::span<const std::uint32_t> terms);
  /// What find() returns for this beginning. Long lists are kept until a document changes.
  std::vector<completion> completions_of(const inverted_index& index, std::string_view beginning,
                                         const std::function<std::vector<completion>()>& find);
  /// Returns what find() returns for this phrase. One search asks up to three times, so the latest few are
  /// kept until a document changes.
  std::vector<found_match> phrase_matches(const inverted_index& index, const phrase_terms& phrase,
                                          const phrase_finder& find);

  std::uint64_t memory_bytes() const;

private:
  struct kept {
    std::string name;
    slot_set terms{0}; ///< their numbers
    slot_set slots{0};
    std::size_t postings = 0; ///< about; that were read for it
    // Of the slot table, when `slots` was right.
    slot_t end = 0;
    std::uint64_t renumberings = 0;
  };

  /// Removes it from the list, where a search that is given up must leave nothing half done. An empty one if
  /// there is none that can be brought up to date.
  kept take(const inverted_index& index, const std::string& name, const slot_set& terms);
  void keep(kept one);
  void drop_outdated_lists(const inverted_index& index);

  std::vector<kept> kept_;
  std::map<std::string, std::vector<completion>, std::less<>> completions_; ///< by beginning
  std::vector<std::pair<phrase_terms, std::vector<found_match>>> phrases_;  ///< the oldest first
  std::array<std::uint64_t, 3> listed_at_{}; ///< end, documents and renumberings of the slot table
};

} // namespace troupe::search
