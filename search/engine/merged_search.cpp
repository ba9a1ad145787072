#include "search/engine/merged_search.hpp"

#include "command/check_search.hpp"
#include "search/engine/fusion.hpp"
#include "search/engine/hit_order.hpp"
#include "search/engine/merged_counts.hpp"
#include "search/engine/stages.hpp"
#include "search/engine/vector_hits.hpp"

#include <algorithm>
#include <set>

namespace troupe::search {

namespace {

bool is_fused(const search_request& request) {
  return request.mode == search_mode::hybrid && request.sort.empty();
}

/// What is near has to be judged among all values: the nearest of a collection may all be far.
double least_relevant_similarity(std::span<const search_source> sources, workspace& space) {
  std::vector<double> scores;
  for (const auto& one : sources) {
    search_request nearest;
    nearest.mode = search_mode::semantic;
    nearest.vector = one.request.vector;
    nearest.prefix = one.request.prefix;
    nearest.limit = fusion_depth;
    nearest.values = nearest.highlights = false;
    nearest.explain = true; // the scores have the collection's boosts
    for (const auto& hit : one.index->search(nearest, or_null(one.readable), &space).hits)
      if (hit.explanation->vector_rank != 0) scores.push_back(hit.explanation->vector_score);
  }
  const auto [best, last] = similarity_range(std::move(scores));
  return (best + last) / 2;
}

/// Hits can be merged only if all engines order strings alike.
std::string common_collation(std::span<const search_source> sources) {
  std::string common;
  for (const auto& one : sources) {
    const auto& of = one.index->indexes().of;
    if (!of || of->settings.collation.empty() || of->settings.collation == common) continue;
    if (!common.empty() || !collation::of_language(of->settings.collation))
      return std::string{collation::common};
    common = of->settings.collation;
  }
  return common;
}

/// Asks each engine for all that the merged page may need of it.
void align_requests(const search_request& request, std::span<search_source> sources, workspace& space) {
  const auto alphabet = request.collation.empty() ? common_collation(sources) : request.collation;
  const bool by_range = request.mode != search_mode::text && wants_relevant(request);
  const auto least = by_range ? least_relevant_similarity(sources, space) : request.min_similarity;
  for (auto& one : sources) {
    one.request.min_similarity = least;
    one.request.collation = alphabet;
    one.request.fill_before_filter = request.fill_before_filter || !request.fill;
    one.request.offset = 0;
    one.request.limit = std::max(request.offset + request.limit, is_fused(request) ? fusion_depth : 0);
    for (auto& facet : one.request.facets)
      facet.limit = merged_facet_values;
  }
}

or_refusal<std::vector<search_plan>> prepare_all(std::span<search_source> sources, std::uint32_t fill,
                                                 workspace& space, const known_elsewhere& known) {
  std::vector<search_plan> plans;
  plans.reserve(sources.size());
  for (auto& one : sources) {
    one.request.fill = fill;
    space.pacing().spend(10'000);
    auto plan = prepare({one.index->indexes(), one.request, or_null(one.readable), space, &known});
    if (!plan) return plan.error();
    plans.push_back(std::move(*plan));
  }
  return plans;
}

/// Values with some of the words follow only if all engines together have too few with all of them.
bool needs_fill(const search_request& request, std::span<const search_plan> plans) {
  std::uint64_t missing = fill_of(request);
  if (missing == 0 || request.mode == search_mode::semantic || request.syntax != search_syntax::plain ||
      asks_for_all(request))
    return false;
  for (const auto& p : plans) {
    auto ask = p.matching_in_fields(*p.query.tree, p.filter.counted_for_fill(p.request));
    ask.hits_max = 0;
    if (p.index.text->matches_at_least(ask, missing)) return false;
    missing -= p.index.text->search(ask).total;
  }
  return true;
}

void mark_partial_matches(const search_plan& p, hit_list& hits) {
  if (!p.query.all_words) return;
  const auto complete = p.slots_matching(*p.query.all_words);
  for (auto& r : hits)
    r.is_partial = !complete.contains(p.slot_of(r.doc));
}

or_refusal<ranked_result> rank_all(const search_request& request, std::span<const search_plan> plans) {
  // A boost may lift a partial match above a complete one.
  const bool has_boosts = std::ranges::any_of(plans, [](auto& p) { return p.boosts.factors.has_value(); });
  merged_counts counts{request};
  std::vector<hit_list> lists;
  for (const auto& p : plans) {
    auto ranked = rank(p);
    if (!ranked) return ranked;
    if (request.mode == search_mode::text && !has_boosts) mark_partial_matches(p, ranked->hits);
    counts.add(ranked->summary, p.pacing);
    lists.push_back(std::move(ranked->hits));
  }
  if (is_fused(request)) fuse(request, lists); // each engine has chosen its hits on a scale of its own
  ranked_result out{merge_hits(plans, lists, page_end(request)), counts.sum()};
  if (!out.hits.empty()) out.summary.corrections = out.hits.front().plan->query.corrections;
  return out;
}

} // namespace

known_elsewhere known_in(std::span<const search_source> sources, workspace& space) {
  return [sources, &space, begins = std::optional<std::set<std::uint32_t>>{}](std::uint32_t begin) mutable {
    if (!begins) {
      std::set<std::uint32_t> found;
      for (const auto& one : sources) {
        const search_context c{one.index->indexes(), one.request, or_null(one.readable), space};
        if (c.index.text) std::ranges::copy(c.read_typed(false).known(), std::inserter(found, found.end()));
      }
      begins = std::move(found);
    }
    return begins->contains(begin);
  };
}

search_result merged_search(const search_request& request, std::span<search_source> sources,
                            workspace& space) {
  align_requests(request, sources, space);
  const auto known = known_in(sources, space);
  auto plans = prepare_all(sources, 0, space, known);
  if (plans && needs_fill(request, *plans)) {
    plans->clear(); // frees their bitmaps first
    plans = prepare_all(sources, fill_of(request), space, known);
  }
  if (!plans) return plans.error();
  auto ranked = rank_all(request, *plans);
  return ranked ? present(*plans, std::move(*ranked), request.offset) : ranked.error();
}

} // namespace troupe::search
