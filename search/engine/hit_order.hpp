#pragma once

// The order of hits, in one engine and among several: by pin, by score or sort keys, and last by key, so that
// pages neither repeat nor skip a hit.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

void set_order_values(ranked_hit& r);
/// Needs those values. `same_keys`: all engines break ties alike; otherwise tie-breaks cannot be compared.
bool precedes(const ranked_hit& a, const ranked_hit& b, bool same_keys = true);
/// The first `depth` of some slots, sorted. `scored`, in the order of their slots, are those with a score.
hit_list first_by_keys(const search_plan& p, slot_set among, std::size_t depth,
                       std::span<const scored_doc> scored);
/// Takes the first `depth` hits from the sorted lists of these plans; with a `distinct` field, one of each
/// group.
hit_list merge_hits(std::span<const search_plan> plans, std::span<hit_list> lists, std::size_t depth,
                    const std::string& distinct);

} // namespace troupe::search
