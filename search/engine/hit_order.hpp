#pragma once

// The order of hits, in one engine and among several: by pin, by score or sort keys, and last by key, so that
// pages neither repeat nor skip a hit.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Sorts hits of one engine, and sets their ranked_hit::order_values.
void sort_hits(hit_list& hits);
/// The first `depth` of some slots, sorted. `scored`, in the order of their slots, are those with a score.
hit_list first_by_keys(const search_plan& p, slot_set among, std::size_t depth,
                       std::span<const scored_doc> scored);
/// Takes the first `depth` hits from the sorted lists of these plans; with `distinct`, one of each group.
hit_list merge_hits(std::span<const search_plan> plans, std::span<hit_list> lists, std::size_t depth);

} // namespace troupe::search
