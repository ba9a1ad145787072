#pragma once

#include "search/text/slot_table.hpp"

namespace troupe::search {

/// A match that was computed before a cursor is used.
struct found_match {
  slot_t slot = 0;
  std::uint32_t frequency : 30 = 0; ///< occurrences by the weights of their fields, in 1 / frequency_unit
  std::uint32_t distance : 2 = 0;   ///< edit distance between a fuzzy match and the word in the query
};
inline constexpr std::uint32_t found_frequency_max = (1U << 30) - 1;
inline constexpr double frequency_unit = 64;

} // namespace troupe::search
