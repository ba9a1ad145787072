#include "search/engine/merged_search.hpp"

#include "command/check_search.hpp"
#include "search/engine/hit_order.hpp"
#include "search/engine/merged_counts.hpp"
#include "search/engine/stages.hpp"
#include "search/engine/vector_hits.hpp"

#include <algorithm>
#include <set>

namespace troupe::search {

namespace {

/// What is near has to be judged among all values: the nearest of a collection may all be far.
double least_relevant_similarity(std::span<const search_plan> plans) {
  std::vector<double> scores;
  for (const auto& p : plans)
    if (const auto hits = relevant_range(p)) // rank() reports an error
      std::ranges::transform(*hits, std::back_inserter(scores), &vector_hit::score);
  if (scores.empty()) return 0;
  const auto last = scores.begin() + static_cast<std::ptrdiff_t>(std::min(scores.size(), relevant_depth) - 1);
  std::nth_element(scores.begin(), last, scores.end(), std::greater{});
  return (std::ranges::max(scores) + *last) / 2;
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
void align_requests(const search_request& request, std::span<search_source> sources) {
  const auto alphabet = request.collation.empty() ? common_collation(sources) : request.collation;
  for (auto& one : sources) {
    one.request.collation = alphabet;
    one.request.fill_before_filter = request.fill_before_filter || !request.fill;
    one.request.offset = 0;
    one.request.limit = request.offset + request.limit;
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
    search_context context{one.index->indexes(), one.request, or_null(one.readable), space, &known};
    if (one.no_vectors) context.vectors = one.no_vectors.get();
    auto plan = prepare(std::move(context));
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
    auto ask = p.matching_in_fields(p.query.all_words ? *p.query.all_words : *p.query.tree,
                                    p.filter.counted_for_fill(p.request));
    ask.hits_max = 0;
    if (p.index.text->matches_at_least(ask, missing)) return false;
    missing -= p.index.text->search(ask).total;
  }
  return true;
}

hit_list with_partial_marks(const search_plan& p, hit_list hits) {
  if (!p.query.all_words) return hits;
  const auto complete = p.slots_matching(*p.query.all_words);
  for (auto& r : hits)
    r.is_partial = !complete.contains(p.slot_of(r.doc));
  return hits;
}

or_refusal<ranked_result> rank_all(const search_request& request, std::span<const search_plan> plans) {
  // A boost may lift a partial match above a complete one.
  const bool has_boosts = std::ranges::any_of(plans, [](auto& p) { return p.boosts.factors.has_value(); });
  merged_counts counts{request};
  std::vector<hit_list> lists;
  std::vector<grouped_matches> grouped;
  std::size_t with_groups = 0; // engines whose groups may have members in other engines
  const meaning_scale scale{plans};
  for (const auto& p : plans) {
    auto ranked = rank(p, scale);
    if (!ranked) return ranked;
    if (request.mode == search_mode::text && !has_boosts) {
      ranked->hits = with_partial_marks(p, std::move(ranked->hits));
      for (auto& matches : ranked->grouped)
        matches.first = [&p, first = std::move(matches.first)](const slot_set& among, std::size_t depth) {
          return with_partial_marks(p, first(among, depth));
        };
    }
    if (!request.distinct.empty() && ranked->summary.total != 0 && p.known().contains(request.distinct))
      ++with_groups;
    counts.add(ranked->summary, p.pacing);
    lists.push_back(std::move(ranked->hits));
    std::ranges::move(ranked->grouped, std::back_inserter(grouped));
  }
  ranked_result out{merge_hits(plans, lists, page_end(request), request.distinct), counts.sum(),
                    std::move(grouped)};
  if (with_groups > 1)
    out.summary.warnings.emplace_back("distinct: the counts may be too high, because a group is counted once "
                                      "for each collection that has members of it; search one at a time");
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
  align_requests(request, sources);
  const auto known = known_in(sources, space);
  auto plans = prepare_all(sources, 0, space, known);
  if (plans && needs_fill(request, *plans)) {
    plans->clear(); // frees their bitmaps first
    plans = prepare_all(sources, fill_of(request), space, known);
  }
  if (!plans) return plans.error();
  if (request.mode != search_mode::text && wants_relevant(request))
    for (const auto least = least_relevant_similarity(*plans); auto& one : sources)
      one.request.min_similarity = least;
  auto ranked = rank_all(request, *plans);
  return ranked ? present(*plans, std::move(*ranked), request.offset) : ranked.error();
}

} // namespace troupe::search
