#pragma once

// A search worker's cache of unions of posting lists: the documents with any of the many terms that a prefix
// stands for, or with one frequent term. Reading so many postings takes milliseconds, and people type the
// same again and again. So the costliest unions are kept, and are brought up to date when they are used
// again; writes need not know of them.

#include "search/text/slot_set.hpp"

#include <span>
#include <string>
#include <vector>

namespace troupe::search {

class inverted_index;

class term_unions {
public:
  /// How many unions are cached. A union takes a bit for every slot and every term.
  static constexpr std::size_t kept_max = 64;

  /// Returns the live slots with any of these terms. `name` selects the cached union to start from, and never
  /// changes the result. All calls must pass the same index.
  slot_set of(const inverted_index& index, pace pacing, const std::string& name,
              std::span<const std::uint32_t> terms);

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

  std::vector<kept> kept_;
};

} // namespace troupe::search
