#pragma once

// Boosts that decay with age or distance. read_boost() takes them for fields or conditions, as release 0.4.0
// did, because all nodes have to agree on which settings are valid.

#include "command/ranking_options.hpp"
#include "search/engine/search_context.hpp"

namespace troupe::search {

struct boost_decay {
  std::string field;   ///< or sort_by_distance
  double half = 0;     ///< milliseconds or metres
  std::string problem; ///< why it has no effect; empty: it has
};

/// Reads "published~30d" or "@distance~5km". None for other boosts, and if a field has that whole name.
std::optional<boost_decay> decay_of(const score_boost& boost, const search_context& c);

} // namespace troupe::search
