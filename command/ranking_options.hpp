#pragma once

// Boosts and collations, which both searches and collections have. Part of feature level 16.

#include "base/result.hpp"

#include <span>
#include <string>
#include <string_view>

namespace troupe {

/// Multiplies the score by `weight` if the condition holds, or for each factor of ten in 1 + the number in
/// the field.
struct score_boost {
  std::string field;     ///< empty with a condition
  std::string condition; ///< a filter
  double weight = 2;
};

/// "rating^1.5", "\"unit price\"^0.8" or "in_stock=true^2". Without a weight it is 2. The condition is not
/// parsed. errc::invalid_argument.
result<score_boost> read_boost(std::string_view text);

// These return what is wrong; empty: nothing.
std::string problem_of_boosts(std::span<const std::string> boosts);
/// Checks only the form of a language tag, such as "de" or "en-u-kn". No library is asked, because all nodes
/// have to agree.
std::string problem_of_collation(std::string_view tag);

} // namespace troupe
