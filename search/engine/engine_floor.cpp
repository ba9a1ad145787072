// Estimates the similarity below which a value is not what a query means, for a model of unknown scale.

#include "search/engine/engine_impl.hpp"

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

} // namespace

/// Two values that are chosen blindly are seldom about the same thing, so their similarity is that of a miss.
std::optional<double> engine::impl::estimated_floor(const plan& p) const {
  auto candidates = vectors->contained();
  if (const auto* allowed = p.allowed()) candidates.intersect(*allowed);
  if (candidates.size() < floor_sample_min) return std::nullopt;
  std::vector<std::vector<float>> sample;
  std::size_t passed = 0;
  const auto offer = [&](doc_id d) {
    p.pacing.spend(5);
    if (candidates.contains(d) && passed++ * floor_sample_max >= sample.size() * candidates.size() &&
        sample.size() < floor_sample_max)
      sample.push_back(vectors->vectors_of(d));
  };
  // Document numbers depend on values that the caller may not read.
  if (p.restricted || docs.size() <= sampled_by_key_max)
    docs.each(offer);
  else
    candidates.each(offer);
  double sum = 0, squares = 0, pairs = 0;
  for (std::size_t i = 1; i < sample.size(); ++i)
    for (std::size_t j = 0; j < i; ++j, ++pairs) {
      p.pacing.spend(vectors->settings().dimension);
      const auto similarity = similarity_of(vectors->settings(), sample[i], sample[j]);
      sum += similarity;
      squares += similarity * similarity;
    }
  const auto mean = sum / pairs;
  return mean + floor_deviations * std::sqrt(std::max(squares / pairs - mean * mean, 0.0));
}

} // namespace troupe::search
