#pragma once

// The documents with any of many terms, as the first letters of a word stand for. Reading thousands of
// posting lists takes milliseconds, and people type the same beginnings again and again. So the costliest
// unions are kept, and follow the index when they are used again; writes need not know of them.

#include "search/text/slot_set.hpp"

#include <span>
#include <string>
#include <vector>

namespace troupe::search {

class inverted_index;

class term_unions {
public:
  /// Each takes a bit for every slot and every term.
  static constexpr std::size_t kept_max = 64;

  /// The live slots with any of these terms. `name` only says which former result is likely to be similar.
  /// All calls must pass the same index.
  slot_set of(const inverted_index& index, pace pacing, const std::string& name,
              std::span<const std::uint32_t> terms);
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

  std::vector<kept> kept_;
};

} // namespace troupe::search
