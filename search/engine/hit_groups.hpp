#pragma once

// The hits of a search with `distinct`: the first of each group, and those that follow it.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

struct hit_group {
  std::uint64_t count = 0; ///< all matches in the group, including its first hit
  hit_list followers;      ///< the hits after the first, fewer than search_request::group_size
};

/// Returns the first `wanted` hits among the slots `left`, in order, with at most `quota` of each group.
/// Preconditions: `left` is a subset of the matches, and `quota` is below 256.
hit_list first_of_groups(const grouped_matches& matches, slot_set left, std::size_t quota,
                         std::size_t wanted);
/// Returns the group of each hit of the page, in the same order. A group may have members in any of the
/// plans. Preconditions: `plans` is not empty, and the request has a `group_size`.
std::vector<hit_group> groups_of(std::span<const search_plan> plans, std::span<const grouped_matches> grouped,
                                 std::span<const ranked_hit> page);

} // namespace troupe::search
