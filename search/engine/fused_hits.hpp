#pragma once

// Finds the best hits by a fusion, with the threshold algorithm (Fagin, Lotem and Naor, 2001). The nearest
// values are scored first. No other value is more similar than the last of them, so another one is compared
// with the query only if its words or boosts could lift it into the page.

#include "search/engine/fusion.hpp"
#include "search/engine/vector_hits.hpp"

#include <absl/container/flat_hash_map.h>

namespace troupe::search {

/// Refers to the plan, which has a text index.
struct fused_hits {
  fused_hits(const search_plan& p, meaning_scale scale, nearest_values nearest);

  /// A hit_finder. Leaves out what is neither similar enough, nor found by its words, nor pinned.
  hit_list first(const slot_set& among, std::size_t depth) const;

  const search_plan& plan;
  nearest_values near;
  vector_probe query;
  slot_set with_vector;
  fusion scores;
  slot_set by_words; ///< the hits that need no similarity, with the pinned ones
  absl::flat_hash_map<doc_id, std::pair<std::uint32_t, std::uint32_t>>
      ranks; ///< to explain: by words, by meaning
};

} // namespace troupe::search
