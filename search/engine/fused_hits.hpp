#pragma once

// Finds the hits with the best fused scores (fusion.hpp), with the threshold algorithm (Fagin, Lotem and
// Naor, 2001). The nearest values are scored first. No other value is more similar than the last of them, so
// another one is compared with the query only if its words or boosts could lift it into the page.

#include "search/engine/fusion.hpp"
#include "search/engine/vector_hits.hpp"

#include <absl/container/flat_hash_map.h>

namespace troupe::search {

/// The plan must outlive it, and must have a text index.
struct fused_hits {
  /// Evaluates the words of the query and the filter, and with search_request::explain fills `ranks`.
  /// Precondition: find_nearest() has returned `nearest` for this plan.
  fused_hits(const search_plan& p, meaning_scale scale, nearest_values nearest);

  /// Returns the first `depth` hits among these slots, by score or by the sort keys of the request. It serves
  /// as a hit_finder. By score, it leaves out values that are neither similar enough, nor found by their
  /// words, nor pinned. If the score is among the sort keys, only the best 2,000 get theirs, and the others
  /// get 0.
  hit_list first(const slot_set& among, std::size_t depth) const;

  const search_plan& plan;
  nearest_values near;  ///< from find_nearest()
  vector_probe query;   ///< the query vector, prepared for comparisons
  slot_set with_vector; ///< the documents that pass the filter and have a vector
  fusion scores;
  /// The documents that are hits at any similarity: the pinned ones, and fusion::some or, with
  /// planned_query::needs_all_words, fusion::all.
  slot_set by_words;
  /// Only with search_request::explain: the ranks of documents by words and by meaning, from 1; 0 if
  /// unranked. Ranks end at 1,000, or at the end of the page if that is later.
  absl::flat_hash_map<doc_id, std::pair<std::uint32_t, std::uint32_t>> ranks;
};

} // namespace troupe::search
