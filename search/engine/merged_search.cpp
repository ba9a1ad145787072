#include "search/engine/merged_search.hpp"

#include "command/check_search.hpp"
#include "search/engine/hit_order.hpp"
#include "search/engine/hit_position.hpp"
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
    one.request.fill_before_filter = fills_by_default(request);
    one.request.offset = 0;
    one.request.limit = request.offset + request.limit;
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
  prefer_complete_matches(*plans);
  if (auto gone = prepare_pages(request, *plans)) return *std::move(gone);
  if (request.mode != search_mode::text && wants_relevant(plans->front()))
    for (const auto least = least_relevant_similarity(*plans); auto& one : sources)
      one.request.min_similarity = least;
  auto ranked = rank(*plans);
  return ranked ? present(*plans, std::move(*ranked), request.offset, request.limit) : ranked.error();
}

} // namespace troupe::search
