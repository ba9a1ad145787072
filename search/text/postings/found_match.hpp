#pragma once

#include "search/text/slot_table.hpp"

namespace troupe::search {

/// A match that is computed in advance, for a cursor to iterate over.
struct found_match {
  slot_t slot = 0;
  /// The occurrences, weighted by their fields, times frequency_unit. A match with a `distance` counts as one
  /// unweighted occurrence.
  std::uint32_t frequency : 30 = 0;
  std::uint32_t distance : 2 = 0; ///< edit distance between a fuzzy match and the word in the query
};
inline constexpr std::uint32_t found_frequency_max = (1U << 30) - 1;
inline constexpr double frequency_unit = 64;

} // namespace troupe::search
