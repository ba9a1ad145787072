// Chooses the hits of each engine, merges them, and counts the matches of all.

#include "command/facet_options.hpp"
#include "search/engine/common_warnings.hpp"
#include "search/engine/doubtful_units.hpp"
#include "search/engine/facet_query.hpp"
#include "search/engine/fused_hits.hpp"
#include "search/engine/hit_groups.hpp"
#include "search/engine/hit_order.hpp"
#include "search/engine/stages.hpp"
#include "search/engine/unsearched_fields.hpp"
#include "search/engine/warnings.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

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
    const bool by_score = keys.front().field == sort_by_score && keys.front().descending && !p.order.after;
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
  const auto& after = p.order.after;
  for (std::uint32_t pin = 0; const auto d : p.filter.pinned) {
    if (!among.contains(p.slot_of(d))) continue;
    among.erase(p.slot_of(d));
    ++pin;
    const bool was_shown =
        after && (after->pin == 0 || std::pair{pin, p.index.docs.at(d).key} <=
                                         std::pair{after->pin, std::string_view{after->key}});
    if (hits.size() == depth || was_shown) continue;
    pinned.insert(p.slot_of(d));
    hits.push_back({.plan = &p, .doc = d, .pin = pin});
  }
  if (hits.empty()) return first(among, depth);
  // Those that the query finds keep their scores.
  auto found = first(pinned, hits.size());
  std::ranges::sort(found, {}, &ranked_hit::doc);
  for (auto& hit : hits) {
    const auto same = std::ranges::lower_bound(found, hit.doc, {}, &ranked_hit::doc);
    if (same == found.end() || same->doc != hit.doc) continue;
    same->pin = hit.pin;
    hit = *same;
  }
  if (hits.size() < depth) std::ranges::move(first(among, depth - hits.size()), std::back_inserter(hits));
  return hits;
}

/// What one engine has found.
struct engine_hits {
  hit_list hits = {}; ///< up to the end of the page; with search_request::distinct, none yet
  std::uint64_t total = 0;
  bool is_cut = false; ///< as search_result::counts_cut
  // These two are set if needs_all_matches().
  std::optional<slot_set> found = {};
  hit_finder first = {};
  /// `found` without the values that only fill the page; none: all of it.
  std::optional<slot_set> complete = {};
};

bool needs_all_matches(const search_plan& p) {
  return !p.request.distinct.empty() || !p.request.facets.empty() || !p.filter.pinned.empty();
}

/// Counts `found`, and takes the hits from `reachable`, which has more only without groups and sort keys.
engine_hits rank_among(const search_plan& p, const slot_set& found, const slot_set& reachable,
                       hit_finder first) {
  // Somebody who sorts by a field expects that order.
  if (!p.filter.pinned.empty() && (p.order.asked.empty() || p.order.asked.front().field == sort_by_score))
    first = [&p, unpinned = std::move(first)](const slot_set& among, std::size_t depth) {
      return pinned_first(p, among, depth, unpinned);
    };
  const bool only_counts = p.request.limit == 0 && p.request.query.empty() && !p.wants_vectors();
  auto hits = p.request.distinct.empty() && !only_counts ? first(reachable, page_end(p.request)) : hit_list{};
  return {.hits = std::move(hits), .total = found.count(), .found = found, .first = std::move(first)};
}

/// Sets engine_hits::complete. `by_meaning` has the values that are found whatever their words.
engine_hits with_complete_matches(const search_plan& p, engine_hits out, slot_set by_meaning) {
  if (!p.query.all_words || p.request.facets.empty() || !fills_by_default(p.request)) return out;
  by_meaning.unite(p.slots_matching(*p.query.all_words));
  for (const auto d : p.filter.pinned)
    by_meaning.insert(p.slot_of(d));
  by_meaning.intersect(*out.found);
  if (by_meaning.count() < out.found->count()) out.complete = std::move(by_meaning);
  return out;
}

engine_hits rank_by_words(const search_plan& p) {
  if (!needs_all_matches(p)) {
    engine_hits out;
    out.hits = first_matches(p, nullptr, page_end(p.request), out.total);
    return out;
  }
  auto found = p.slots_matching(*p.query.tree);
  for (const auto d : p.filter.pinned)
    found.insert(p.slot_of(d));
  const auto first = [&p](const slot_set& among, std::size_t depth) {
    std::uint64_t total = 0;
    return first_matches(p, &among, depth, total);
  };
  return with_complete_matches(p, rank_among(p, found, found, first), slot_set(p.slots().end()));
}

/// Where only the similarity counts. Needs no text index.
engine_hits rank_by_similarity(const search_plan& p, nearest_values near) {
  const auto depth = page_end(p.request);
  const auto& reachable = near.is_cut ? near.candidates : near.counted();
  if (near.hits.size() < std::min(depth, reachable.size()))
    near.hits = nearest_among(p, depth, &reachable).value();
  engine_hits out{.total = near.counted().size()};
  for (const auto& one : near.hits) {
    if (one.score < near.floor || out.hits.size() == depth) break;
    auto& r = out.hits.emplace_back(
        ranked_hit{.plan = &p, .doc = one.doc, .has_vector = true, .passage = one.passage});
    r.score = r.vector_score = one.score;
    r.vector_rank = static_cast<std::uint32_t>(out.hits.size());
  }
  return out;
}

engine_hits rank_by_fusion(const search_plan& p, const meaning_scale& scale, nearest_values near) {
  const auto fused = std::make_shared<const fused_hits>(p, scale, std::move(near));
  const auto& similar = fused->near.similar;
  auto by_meaning = similar ? slots_of(*similar, p.slots(), p.pacing) : fused->with_vector;
  if (p.query.needs_words) by_meaning.clear();
  auto found = by_meaning;
  found.unite(fused->by_words);
  auto reachable = found;
  if (fused->near.is_cut && p.order.asked.empty()) reachable.unite(fused->with_vector);
  return with_complete_matches(p, rank_among(p, found, reachable, std::bind_front(&fused_hits::first, fused)),
                               std::move(by_meaning));
}

or_refusal<engine_hits> rank_by_meaning(const search_plan& p, const meaning_scale& scale) {
  const bool is_fused = p.wants_text() || p.boosts.factors || !p.order.keys.empty() || needs_all_matches(p);
  auto near = find_nearest(p, is_fused ? walk_depth(p, page_end(p.request)) : page_end(p.request), is_fused);
  if (!near) return bad_search("vector", near.error().detail);
  const bool is_cut = near->is_cut;
  auto out = is_fused ? rank_by_fusion(p, scale, std::move(*near)) : rank_by_similarity(p, std::move(*near));
  out.is_cut = is_cut;
  out.total = std::max<std::uint64_t>(out.total, out.hits.size());
  return out;
}

/// Each engine scores words by its own statistics, so among several the kind of match has to be known.
void mark_partial_matches(const search_plan& p, engine_hits& found) {
  if (!p.query.all_words) return;
  const auto marked = [&p, complete = p.slots_matching(*p.query.all_words)](hit_list hits) {
    for (auto& r : hits)
      r.is_partial = !complete.contains(p.slot_of(r.doc));
    return hits;
  };
  found.hits = marked(std::move(found.hits));
  if (found.first)
    found.first = [marked, first = std::move(found.first)](const slot_set& among, std::size_t depth) {
      return marked(first(among, depth));
    };
}

/// No statistic has the values that only fill the page. The entries of a facet without any count them.
result<facet_counts> count_without_filling(std::span<const engine_hits> all,
                                           std::span<const counted_slots> matches, pace pacing,
                                           const facet_request& facet) {
  if (std::ranges::none_of(all, [](const engine_hits& one) { return one.complete.has_value(); }))
    return count_facet(matches, pacing, facet);
  std::vector<counted_slots> complete{matches.begin(), matches.end()};
  for (std::size_t i = 0; i < all.size(); ++i)
    if (all[i].complete) complete[i].among = &*all[i].complete;
  auto summed = count_facet(complete, pacing, facet);
  if (!summed || !summarised_fields(facet).empty()) return summed;
  auto counted = count_facet(matches, pacing, facet);
  if (counted) counted->numbers = std::move(summed->numbers);
  return counted;
}

result<void> add_facets(std::span<const search_plan> plans, std::span<const engine_hits> all,
                        std::span<counted_slots> matches, search_result& out) {
  for (const auto& facet : plans.front().request.facets) {
    for (std::size_t i = 0; i < plans.size(); ++i) {
      matches[i].is_listed = nullptr;
      if (!facet.query.empty())
        matches[i].is_listed = facet_query{facet.query, plans[i].words(), plans[i].pacing};
    }
    auto counts = count_without_filling(all, matches, plans.front().pacing, facet);
    if (!counts) return counts.error();
    out.facets.push_back(std::move(counts->entries));
    if (!counts->no_time.empty())
      out.warnings.push_back("facets: strings in " + quoted_key(facet.field) + " such as " +
                             quoted_key(counts->no_time) + " are no times, and are in no bucket");
    if (counts->numbers) out.facet_stats.push_back(*std::move(counts->numbers));
  }
  return {};
}

/// Counts the groups and the facets over all engines, since a value may occur in several. With groups, it
/// also sets the hits of each engine.
result<void> count_together(std::span<const search_plan> plans, std::span<engine_hits> all,
                            ranked_result& out) {
  const auto& request = plans.front().request;
  std::vector<counted_slots> matches;
  matches.reserve(plans.size());
  for (std::size_t i = 0; i < plans.size(); ++i)
    matches.push_back({&plans[i].inverted(), &all[i].found.value()});
  if (!request.distinct.empty()) {
    auto groups = slot_groups::of_all(matches, plans.front().pacing, request.distinct);
    out.summary.total = groups.front().count();
    out.grouped.reserve(plans.size());
    for (std::size_t i = 0; i < plans.size(); ++i) {
      const auto& own = out.grouped.emplace_back(
          grouped_matches{&plans[i], *all[i].found, std::move(groups[i]), std::move(all[i].first)});
      matches[i].groups = &own.groups;
      all[i].hits = first_of_groups(own, own.found, 1, page_end(request));
    }
  }
  auto counted = add_facets(plans, all, matches, out.summary);
  if (!request.group_size) out.grouped.clear();
  return counted;
}

} // namespace

or_refusal<ranked_result> rank(std::span<const search_plan> plans) {
  const auto& request = plans.front().request;
  if (auto wrong = unsearched_field_in(plans)) return *std::move(wrong);
  if (auto wrong = doubtful_unit_in(plans)) return *std::move(wrong);
  // A boost may lift a partial match above a complete one.
  const bool marks_partial =
      plans.size() > 1 && request.mode == search_mode::text &&
      std::ranges::none_of(plans, [](auto& p) { return p.boosts.factors.has_value(); });
  const meaning_scale scale{plans};
  ranked_result out;
  std::vector<engine_hits> all;
  common_warnings warnings;
  for (const auto& p : plans) {
    auto found = p.wants_vectors() ? rank_by_meaning(p, scale) : rank_by_words(p);
    if (!found) return found.error();
    if (marks_partial) mark_partial_matches(p, *found);
    out.summary.total += found->total;
    out.summary.counts_cut = out.summary.counts_cut || found->is_cut;
    warnings.add(p.index.text ? request_warnings(p) : std::vector<std::string>{});
    all.push_back(std::move(*found));
  }
  if (!request.distinct.empty() || !request.facets.empty())
    if (const auto counted = count_together(plans, all, out); !counted)
      return bad_search("facets", counted.error().detail);
  if (plans.size() == 1) {
    out.hits = std::move(all.front().hits);
  } else {
    std::vector<hit_list> lists;
    lists.reserve(all.size());
    for (auto& one : all)
      lists.push_back(std::move(one.hits));
    out.hits = merge_hits(plans, lists, page_end(request), !request.distinct.empty());
  }
  if (plans.size() == 1 || !out.hits.empty())
    out.summary.corrections = (out.hits.empty() ? plans.front() : *out.hits.front().plan).query.corrections;
  out.summary.warnings.insert_range(out.summary.warnings.begin(), warnings.take());
  return out;
}

} // namespace troupe::search
