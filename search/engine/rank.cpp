// Chooses the hits of one engine, and counts its matches.

#include "command/limits.hpp"
#include "search/engine/facet_query.hpp"
#include "search/engine/fusion.hpp"
#include "search/engine/hit_order.hpp"
#include "search/engine/stages.hpp"
#include "search/engine/vector_hits.hpp"
#include "search/engine/warnings.hpp"
#include "search/text/columns/field_counts.hpp"

#include <absl/container/flat_hash_map.h>

#include <algorithm>

namespace troupe::search {

namespace {

/// Hits that are sorted at a time in the search for different groups.
constexpr std::size_t group_round_max = 20'000;

/// Returns the first hits of a set, at most so many.
using hit_finder = std::function<hit_list(const slot_set&, std::size_t)>;

/// Adds the best `depth` matches of the query to hits by meaning, and gives each hit the score of its words.
void add_text_hits(const search_plan& p, std::size_t depth, hit_list& hits) {
  absl::flat_hash_map<doc_id, std::size_t> places(hits.size());
  doc_set unscored;
  for (std::size_t i = 0; i < hits.size(); ++i) {
    places[hits[i].doc] = i;
    unscored.insert(hits[i].doc);
  }
  const auto add = [&](const scored_doc& match, std::uint32_t text_rank) {
    auto& r = unscored.contains(match.doc) ? hits[places.at(match.doc)]
                                           : hits.emplace_back(ranked_hit{&p, match.doc});
    r.has_words = true;
    r.text_score = match.score;
    r.text_rank = text_rank;
    unscored.erase(match.doc);
  };
  for (std::uint32_t text_rank = 0; const auto& match : p.index.text->search(p.text_search(depth)).hits)
    add(match, ++text_rank);
  auto ask = p.text_search(unscored.size());
  ask.within = &unscored;
  for (const auto& match : p.index.text->search(ask).hits)
    add(match, 0);
  if (!p.query.whole || p.query.whole->children.empty()) return;
  const auto wholes = p.slots_matching(*p.query.whole);
  for (auto& r : hits)
    r.is_whole = r.has_words && wholes.contains(p.slot_of(r.doc));
}

/// The scored hits from which a semantic or hybrid search chooses; sorted, unless the request has sort keys.
result<hit_list> candidates_of(const search_plan& p, std::size_t depth) {
  const bool is_deep = p.wants_text() || has_floor(p.request) || !p.request.distinct.empty() ||
                       p.boosts.factors || !p.filter.pinned.empty();
  depth = std::max(page_end(p.request), is_deep ? depth : 0);
  auto hits = vector_hits(p, depth);
  if (!hits) return hits;
  if (p.wants_text()) {
    add_text_hits(p, depth, *hits);
    fuse(p.request, {&*hits, 1});
  } else if (p.boosts.factors || !p.order.keys.empty()) {
    for (auto& r : *hits)
      r.score = boosted(r, r.score);
    sort_hits(*hits);
  }
  return hits;
}

/// The first `depth` of some slots, of which only the candidates have a score.
hit_list first_scored(const search_plan& p, const hit_list& candidates, const slot_set& among,
                      std::size_t depth) {
  std::vector<const ranked_hit*> inside;
  for (const auto& r : candidates)
    if (among.contains(p.slot_of(r.doc))) inside.push_back(&r);
  hit_list hits;
  if (p.order.asked.empty()) {
    for (std::size_t i = 0; i < std::min(depth, inside.size()); ++i)
      hits.push_back(*inside[i]);
    return hits;
  }
  const auto slot = [&](const ranked_hit* r) { return p.slot_of(r->doc); };
  std::ranges::sort(inside, {}, slot);
  std::vector<scored_doc> scores;
  scores.reserve(inside.size());
  for (const auto* r : inside)
    scores.push_back({r->doc, r->score});
  hits = first_by_keys(p, among, depth, scores);
  for (auto& hit : hits) {
    const auto known = std::ranges::lower_bound(inside, slot(&hit), {}, slot);
    auto values = std::move(hit.order_values);
    if (known != inside.end() && (*known)->doc == hit.doc) hit = **known;
    hit.order_values = std::move(values);
  }
  return hits;
}

/// The first `depth` matches of the query, in a set of them if there is one. Sets `total` to their number.
hit_list first_matches(const search_plan& p, const slot_set* among, std::size_t depth, std::uint64_t& total) {
  auto ask = p.text_search(depth);
  if (among != nullptr) ask.among = among;
  ask.among_all_match = among != nullptr;
  const auto& keys = p.order.keys;
  const bool scores_differ = p.boosts.factors || p.query.tree->tag != query_node::type::everything;
  hit_list hits;
  if (!scores_differ || !p.order.has_scores()) {
    auto found = among != nullptr ? *among : p.index.text->slots_matching(ask);
    total = found.count();
    hits = first_by_keys(p, std::move(found), depth, {});
  } else if (keys.empty()) {
    const auto best = p.index.text->search(ask);
    total = best.total;
    hits.reserve(best.hits.size());
    for (const auto& one : best.hits)
      hits.push_back({.plan = &p, .doc = one.doc, .score = one.score});
  } else {
    const bool by_score = keys.front().field == sort_by_score && keys.front().descending;
    if (!by_score) ask.hits_max = SIZE_MAX;
    const auto best = p.index.text->best_with_ties(ask);
    total = best.total;
    slot_set found(p.slots().end());
    for (const auto& one : best.hits) {
      p.pacing.spend(5);
      found.insert(p.slot_of(one.doc));
    }
    if (among != nullptr && !by_score) found = *among; // pinned values need not match
    hits = first_by_keys(p, std::move(found), depth, best.hits);
  }
  for (std::size_t i = 0; i < hits.size(); ++i) {
    hits[i].text_score = hits[i].score;
    if (p.order.asked.empty()) hits[i].text_rank = static_cast<std::uint32_t>(i + 1);
  }
  return hits;
}

/// As `first` does, but with the pinned hits in front.
hit_list pinned_first(const search_plan& p, slot_set among, std::size_t depth, const hit_finder& first) {
  hit_list hits;
  slot_set pinned(p.slots().end());
  for (const auto d : p.filter.pinned) {
    if (!among.contains(p.slot_of(d))) continue;
    among.erase(p.slot_of(d));
    if (hits.size() == depth) continue;
    pinned.insert(p.slot_of(d));
    hits.push_back({&p, d});
  }
  if (hits.empty()) return first(among, depth);
  // Those that the query finds keep their scores.
  auto found = first(pinned, hits.size());
  std::ranges::sort(found, {}, &ranked_hit::doc);
  for (std::uint32_t i = 0; i < hits.size(); ++i) {
    const auto same = std::ranges::lower_bound(found, hits[i].doc, {}, &ranked_hit::doc);
    if (same != found.end() && same->doc == hits[i].doc) hits[i] = *same;
    hits[i].pin = i + 1;
  }
  if (hits.size() < depth) std::ranges::move(first(among, depth - hits.size()), std::back_inserter(hits));
  return hits;
}

/// The first hit of each group. A round leaves out the groups found before, so a large one costs one round.
hit_list first_of_groups(const search_plan& p, slot_set left, const slot_groups& groups,
                         const hit_finder& first) {
  hit_list hits;
  std::vector<bool> seen(groups.count() + 1);
  for (auto round = 4 * page_end(p.request);; round *= 4) {
    round = std::min(round, group_round_max);
    auto next = first(left, round);
    for (auto& r : next) {
      const auto group = groups.of(p.slot_of(r.doc));
      if (seen[group]) continue;
      seen[group] = true;
      hits.push_back(std::move(r));
      if (hits.size() == page_end(p.request)) return hits;
    }
    if (next.size() < round) return hits;
    left.each([&](slot_t s) {
      p.pacing.spend(3);
      if (seen[groups.of(s)]) left.erase(s);
    });
  }
}

/// All documents that match the request: `total` counts them, and facets are computed over them.
slot_set found_by(const search_plan& p, const hit_list& candidates) {
  auto found = p.wants_text() ? p.slots_matching(*p.query.tree) : slot_set(p.slots().end());
  if (p.wants_vectors()) found.unite(slots_of(found_by_meaning(p, candidates), p.slots(), p.pacing));
  for (const auto d : p.filter.pinned)
    found.insert(p.slot_of(d));
  return found;
}

void add_facets(const search_plan& p, const slot_set& found, const slot_groups* groups, search_result& out) {
  for (auto& facet : p.request.facets) {
    std::function<bool(std::string_view)> is_listed;
    if (!facet.query.empty()) is_listed = facet_query{facet.query, p.words(), p.pacing};
    auto counts = count_facet(p.inverted(), p.pacing, facet.field, found, facet.limit, groups, is_listed);
    out.facets.push_back({facet.field, std::move(counts.values)});
    if (!counts.range) continue;
    const auto exact = [](json_number number) {
      return number.beyond != 0 ? to_text(number) : std::string{};
    };
    const auto [least, most] = *counts.range;
    out.facet_stats.push_back({facet.field, least.nearest, most.nearest, exact(least), exact(most)});
  }
}

/// A text search has no candidates: it asks the index for just the hits that it needs.
ranked_result rank_among(const search_plan& p, hit_list candidates) {
  const auto& request = p.request;
  const auto unpinned = [&](const slot_set& among, std::size_t depth) {
    std::uint64_t total = 0;
    return p.wants_vectors() ? first_scored(p, candidates, among, depth)
                             : first_matches(p, &among, depth, total);
  };
  const bool has_pins = !p.filter.pinned.empty();
  // Somebody who sorts by a field expects that order.
  const bool pins_lead = has_pins && (p.order.asked.empty() || p.order.asked.front().field == sort_by_score);
  const auto first = [&](const slot_set& among, std::size_t depth) {
    return pins_lead ? pinned_first(p, among, depth, unpinned) : unpinned(among, depth);
  };
  ranked_result out;
  if (!request.distinct.empty() || !request.facets.empty() || request.mode == search_mode::hybrid ||
      has_pins) {
    const auto found = found_by(p, candidates);
    std::optional<slot_groups> groups;
    if (!request.distinct.empty()) groups.emplace(p.inverted(), p.pacing, request.distinct, found);
    out.hits = groups ? first_of_groups(p, found, *groups, first) : first(found, page_end(request));
    out.summary.total = groups ? groups->count() : found.count();
    add_facets(p, found, or_null(groups), out.summary);
  } else if (p.wants_vectors()) {
    out.summary.total = found_by_meaning(p, candidates).size();
    candidates.resize(std::min(candidates.size(), page_end(request)));
    out.hits = std::move(candidates);
  } else {
    out.hits = first_matches(p, nullptr, page_end(request), out.summary.total);
  }
  return out;
}

} // namespace

or_refusal<ranked_result> rank(const search_plan& p) {
  auto candidates = p.wants_vectors() ? candidates_of(p, fusion_depth) : hit_list{};
  if (!candidates) return bad_search("vector", candidates.error().detail);
  auto out = rank_among(p, std::move(*candidates));
  if (p.wants_vectors() && !p.request.distinct.empty() &&
      out.hits.size() < std::min<std::uint64_t>(page_end(p.request), out.summary.total))
    out = rank_among(p, candidates_of(p, limits::search_results_max).value()); // they had too few groups
  out.summary.corrections = p.query.corrections;
  if (p.index.text) out.summary.warnings = request_warnings(p);
  return out;
}

} // namespace troupe::search
