#pragma once

// The order of hits, in one engine and among several: by pin, by score or sort keys, and last by key, so that
// pages neither repeat nor skip a hit.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Fills ranked_hit::order_values from the sort keys of the hit's plan. Call it after the score is set.
void set_order_values(ranked_hit& r);
/// Returns whether `a` comes before `b`. Both need set_order_values(). `same_keys` says that all engines have
/// the same tie-break; otherwise tie-breaks are ignored. Between text hits of different engines that are
/// ordered by score, not being ranked_hit::is_partial and needing fewer corrections count before the score.
bool precedes(const ranked_hit& a, const ranked_hit& b, bool same_keys = true);
/// Returns whether a hit that is not pinned would come behind this position, if it had that key.
bool follows(ranked_hit hit, std::string_view key, const hit_position& place);
/// Returns the first `depth` of these slots, ordered by the plan's sort keys and then by key. `scored` has
/// the scores, in the order of their slots; a document that it lacks scores 0. With planned_order::after,
/// only the slots that follow it count.
hit_list first_by_keys(const search_plan& p, slot_set among, std::size_t depth,
                       std::span<const scored_doc> scored);
/// Merges sorted lists of hits of these plans, and returns the first `depth`, which it moves out of the
/// lists. With `one_of_each_group`, it keeps only the first hit of each ranked_hit::group.
hit_list merge_hits(std::span<const search_plan> plans, std::span<hit_list> lists, std::size_t depth,
                    bool one_of_each_group);

} // namespace troupe::search
