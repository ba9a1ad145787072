#include "search/engine/hit_groups.hpp"

#include "search/engine/hit_order.hpp"
#include "search/text/columns/field_order.hpp"

namespace troupe::search {

namespace {

/// Hits that are sorted at a time in the search for different groups.
constexpr std::size_t group_round_max = 20'000;

} // namespace

/// A round leaves out the groups that are full, so a large one costs one round.
hit_list first_of_groups(const grouped_matches& matches, slot_set left, std::size_t quota,
                         std::size_t wanted) {
  const auto& p = *matches.plan;
  hit_list hits;
  std::vector<std::uint8_t> taken(matches.groups.count() + 1);
  for (auto round = 4 * wanted; hits.size() < wanted; round *= 4) {
    round = std::min(round, group_round_max);
    auto next = matches.first(left, round);
    for (auto& r : next) {
      left.erase(p.slot_of(r.doc));
      r.group = matches.groups.of(p.slot_of(r.doc));
      auto& count = taken[r.group];
      if (count == quota) continue;
      ++count;
      hits.push_back(std::move(r));
      if (hits.size() == wanted) return hits;
    }
    if (next.size() < round) break;
    left.erase_if([&](slot_t s) {
      p.pacing.spend(3);
      return taken[matches.groups.of(s)] == quota;
    });
  }
  return hits;
}

std::vector<hit_group> groups_of(std::span<const search_plan> plans, std::span<const grouped_matches> grouped,
                                 std::span<const ranked_hit> page) {
  const std::size_t followers = *plans.front().request.group_size - 1;
  std::vector<hit_group> groups(page.size());
  std::vector<std::vector<hit_list>> lists(page.size()); // of each group, one for each plan that has members
  // For each group, the place of its hit in the page; page.size() if it has none.
  std::vector places(grouped.front().groups.count() + 1, page.size());
  for (std::size_t i = 0; i < page.size(); ++i)
    places[page[i].group] = i;
  for (const auto& matches : grouped) {
    const auto& p = *matches.plan;
    slot_set members(p.slots().end());
    matches.found.each([&](slot_t s) {
      p.pacing.spend(5);
      const auto i = places[matches.groups.of(s)];
      if (i == page.size()) return;
      ++groups[i].count;
      if (page[i].plan != &p || page[i].doc != p.slots().doc(s)) members.insert(s);
    });
    for (auto& r : first_of_groups(matches, std::move(members), followers, followers * page.size())) {
      auto& own = lists[places[r.group]];
      if (own.empty() || own.back().front().plan != &p) own.emplace_back();
      if (!p.wants_vectors()) r.text_rank = 0; // it is that among the members
      own.back().push_back(std::move(r));
    }
  }
  for (std::size_t i = 0; i < page.size(); ++i)
    groups[i].followers = merge_hits(plans, lists[i], followers, false);
  return groups;
}

} // namespace troupe::search
