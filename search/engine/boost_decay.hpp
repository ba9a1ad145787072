#pragma once

// Boosts that decay with age or distance. read_boost() does not know this syntax and parses it as a field
// name or a condition, because all nodes, also those of release 0.4.0, have to agree on which settings are
// valid.

#include "command/ranking_options.hpp"
#include "search/engine/search_context.hpp"

namespace troupe::search {

struct boost_decay {
  std::string field;   ///< the field that holds the time, or sort_by_distance
  double half = 0;     ///< the half-life: an age in milliseconds, or a distance in metres
  std::string problem; ///< why the boost has no effect; may be empty
};

/// Parses a boost such as "published~30d" or "@distance~5km". Returns nothing for other kinds of boosts, and
/// if a readable value has a field with that whole name, including the tilde. It sets `problem` if the
/// half-life is invalid, or if readable values have the field but no time in it. An unknown field does not
/// set it. Precondition: there is a text index.
std::optional<boost_decay> decay_of(const score_boost& boost, const search_context& c);

} // namespace troupe::search
