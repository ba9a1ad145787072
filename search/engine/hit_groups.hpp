#pragma once

// The hits of a search with `distinct`: the first of each group, and those that follow it.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

struct hit_group {
  std::uint64_t count = 0;
  hit_list followers;
};

/// The first `wanted` hits among `left`, with at most `quota` of each group.
hit_list first_of_groups(const grouped_matches& matches, slot_set left, std::size_t quota,
                         std::size_t wanted);
/// The groups of a page's hits, of which each may have members in all plans.
std::vector<hit_group> groups_of(std::span<const search_plan> plans, std::span<const grouped_matches> grouped,
                                 std::span<const ranked_hit> page);

} // namespace troupe::search
