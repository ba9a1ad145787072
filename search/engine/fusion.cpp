#include "search/engine/fusion.hpp"

#include "search/engine/hit_order.hpp"

#include <algorithm>
#include <array>

namespace troupe::search {

std::pair<double, double> similarity_range(std::vector<double> scores) {
  if (scores.empty()) return {0, 0};
  const auto last =
      scores.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(scores.size(), fusion_depth) - 1);
  std::nth_element(scores.begin(), last, scores.end(), std::greater{});
  return {*std::max_element(scores.begin(), last + 1), *last};
}

void fuse(const search_request& request, std::span<hit_list> lists) {
  std::vector<double> similarities;
  std::array<double, 2> best{}; // by is_whole: texts that are the query score more than any other
  for (const auto& hits : lists)
    for (const auto& r : hits) {
      if (r.vector_rank != 0) similarities.push_back(r.vector_score);
      best[r.is_whole] = std::max(best[r.is_whole], r.text_score);
    }
  const auto [nearest, farthest] = similarity_range(std::move(similarities));
  const auto scaled = [](double score, double least, double most) {
    return most > least ? std::max((score - least) / (most - least), 0.0) : 1;
  };
  for (auto& hits : lists) {
    for (auto& r : hits) {
      const double by_words = r.has_words ? scaled(r.text_score, 0, best[r.is_whole]) : 0;
      const double by_meaning = r.vector_rank != 0 ? scaled(r.vector_score, farthest, nearest) : 0;
      const double lead = r.is_whole ? request.text_weight + request.vector_weight : 0;
      r.score = boosted(r, request.text_weight * by_words + request.vector_weight * by_meaning + lead);
    }
    if (request.sort.empty()) sort_hits(hits);
  }
}

double boosted(const ranked_hit& r, double score) {
  if (!r.plan->boosts.factors) return score;
  const auto factor = r.plan->boosts.factors->factor(r.plan->slot_of(r.doc));
  return score < 0 ? score / factor : score * factor;
}

} // namespace troupe::search
