#include "search/engine/vector_hits.hpp"

#include <cmath>
#include <numeric>

namespace troupe::search {

namespace {

constexpr std::size_t floor_sample_max = 48;
constexpr std::size_t floor_sample_min = 8;
/// Up to so many values the sample is spread over their keys, so that all nodes take the same one.
constexpr std::size_t sampled_by_key_max = 20'000;
/// See docs/internals/ranking.md.
constexpr double floor_deviations = 1.0;

/// As vector_hit::score, of the first passages.
double similarity_of(const vector_settings& settings, const std::vector<float>& a,
                     const std::vector<float>& b) {
  const auto end = a.begin() + settings.dimension;
  if (settings.distance != vector_metric::l2) return std::inner_product(a.begin(), end, b.begin(), 0.0);
  return 1 / (1 + std::inner_product(a.begin(), end, b.begin(), 0.0, std::plus{},
                                     [](double x, double y) { return (x - y) * (x - y); }));
}

/// The documents that may be found, but for the filter; null: all.
const doc_set* allowed_documents(const search_plan& p) {
  return p.readable && !p.filter.within ? p.view()->visible_documents() : or_null(p.filter.within);
}

/// For search_request::auto_similarity, with a model of unknown scale; none if there are too few vectors.
/// Two values that are chosen blindly are seldom about the same thing, so their similarity is that of a miss.
std::optional<double> estimated_floor(const search_plan& p) {
  auto candidates = p.index.vectors->contained();
  if (const auto* allowed = allowed_documents(p)) candidates.intersect(*allowed);
  if (candidates.size() < floor_sample_min) return std::nullopt;
  std::vector<std::vector<float>> sample;
  std::size_t passed = 0;
  const auto offer = [&](doc_id d) {
    p.pacing.spend(5);
    if (candidates.contains(d) && passed++ * floor_sample_max >= sample.size() * candidates.size() &&
        sample.size() < floor_sample_max)
      sample.push_back(p.index.vectors->vectors_of(d));
  };
  // Document numbers depend on values that the caller may not read.
  if (p.readable || p.index.docs.size() <= sampled_by_key_max)
    p.index.docs.each(offer);
  else
    candidates.each(offer);
  double sum = 0, squares = 0, pairs = 0;
  for (std::size_t i = 1; i < sample.size(); ++i)
    for (std::size_t j = 0; j < i; ++j, ++pairs) {
      p.pacing.spend(p.index.vectors->settings().dimension);
      const auto similarity = similarity_of(p.index.vectors->settings(), sample[i], sample[j]);
      sum += similarity;
      squares += similarity * similarity;
    }
  const auto mean = sum / pairs;
  return mean + floor_deviations * std::sqrt(std::max(squares / pairs - mean * mean, 0.0));
}

} // namespace

result<hit_list> vector_hits(const search_plan& p, std::size_t depth) {
  const auto& request = p.request;
  const auto& filtered = p.filter.filtered;
  // What is relevant does not depend on the filter, or a facet would not find as many as it has counted.
  std::optional<doc_set> passing;
  if (filtered && !wants_relevant(request)) passing = documents_of(*filtered, p.slots(), p.pacing);
  const auto* allowed = passing ? &*passing : allowed_documents(p);
  if (wants_relevant(request)) depth = fusion_depth;
  // What a walk through the graph misses depends on all vectors in it.
  auto found = p.readable
                   ? p.index.vectors->search_exactly(request.vector, depth, allowed, p.pacing)
                   : p.index.vectors->search(request.vector, depth, allowed, p.pacing, &p.space.walk());
  if (!found) return found.error();
  if (has_floor(request) || wants_relevant(request)) {
    const auto middle = found->empty() ? 0 : (found->front().score + found->back().score) / 2;
    const auto least = request.auto_similarity ? estimated_floor(p).value_or(-HUGE_VAL)
                                               : request.min_similarity.value_or(middle);
    std::erase_if(*found, [&](const vector_hit& hit) {
      return hit.score < least || (filtered && !filtered->contains(p.slot_of(hit.doc)));
    });
  }
  hit_list hits;
  hits.reserve(found->size());
  for (const auto& one : *found) {
    auto& r = hits.emplace_back(ranked_hit{.plan = &p, .doc = one.doc, .passage = one.passage});
    r.score = r.vector_score = one.score;
    r.vector_rank = static_cast<std::uint32_t>(hits.size());
  }
  return hits;
}

doc_set found_by_meaning(const search_plan& p, const hit_list& candidates) {
  doc_set found;
  if (has_floor(p.request) || wants_relevant(p.request)) {
    for (const auto& r : candidates)
      if (r.vector_rank != 0) found.insert(r.doc);
    return found;
  }
  found = p.index.vectors->contained();
  if (p.filter.filtered)
    found.intersect(documents_of(*p.filter.filtered, p.slots(), p.pacing));
  else if (const auto* allowed = allowed_documents(p))
    found.intersect(*allowed);
  return found;
}

} // namespace troupe::search
