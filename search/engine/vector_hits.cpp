#include "search/engine/vector_hits.hpp"

namespace troupe::search {

namespace {

constexpr std::size_t floor_sample_max = 48;
constexpr std::size_t floor_sample_min = 8;
/// Up to so many values the sample is spread over their keys, so that all nodes take the same one.
constexpr std::size_t sampled_by_key_max = 20'000;
/// See docs/internals/ranking.md.
constexpr double floor_deviations = 1.0;
/// Numbers of vectors that are read to count the similar ones exactly: for the total of a first page, and
/// where more depends on it. Beyond that the graph finds up to so many values.
struct counting_effort {
  std::uint64_t scanned_numbers;
  std::size_t values;
};
constexpr counting_effort quick_count{4'000'000, 1'000}, thorough_count{100'000'000, 10'000};

/// As vector_hit::score, of the first passages.
double similarity_of(const vector_settings& settings, const std::vector<float>& a,
                     const std::vector<float>& b) {
  const bool is_l2 = settings.distance == vector_metric::l2;
  const double distance = distance_for(is_l2 ? vector_metric::l2 : vector_metric::inner_product,
                                       widest_simd())({a.data()}, {b.data()}, settings.dimension);
  return is_l2 ? 1 / (1 + distance) : -distance;
}

/// Two values that are chosen blindly are seldom about the same thing, so their similarity is that of a miss.
double floor_of(const search_plan& p, std::span<const doc_id> docs) {
  std::vector<std::vector<float>> sample;
  double sum = 0, squares = 0, pairs = 0;
  for (std::size_t i = 0; i < docs.size(); ++i) {
    sample.push_back(p.vectors->vectors_of(docs[i]));
    for (std::size_t j = 0; j < i; ++j, ++pairs) {
      p.pacing.spend(p.vectors->settings().dimension);
      const auto similarity = similarity_of(p.vectors->settings(), sample[i], sample[j]);
      sum += similarity;
      squares += similarity * similarity;
    }
  }
  const auto mean = sum / pairs;
  return mean + floor_deviations * std::sqrt(std::max(squares / pairs - mean * mean, 0.0));
}

/// For search_request::auto_similarity, with a model of unknown scale; none if there are too few vectors.
std::optional<double> estimated_floor(const search_plan& p) {
  auto candidates = p.vectors->contained().among(allowed_documents(p));
  if (candidates.size() < floor_sample_min) return std::nullopt;
  std::vector<doc_id> sample;
  std::size_t passed = 0;
  const auto offer = [&](doc_id d) {
    p.pacing.spend(5);
    if (passed++ * floor_sample_max >= sample.size() * candidates.size() && sample.size() < floor_sample_max)
      sample.push_back(d);
    return sample.size() < floor_sample_max;
  };
  // Document numbers depend on values that the caller may not read.
  const bool by_key = p.is_restricted || p.index.docs.size() <= sampled_by_key_max;
  if (by_key && p.caches && p.caches->floor_puts == p.vectors->puts() &&
      candidates.is_copy_of(p.caches->floor_candidates))
    sample = p.caches->floor_documents;
  else if (by_key)
    p.index.docs.each_among(candidates, {p.request.prefix, ""}, p.pacing, offer);
  else
    candidates.each(offer);
  if (p.caches == nullptr) return floor_of(p, sample);
  std::vector identity{static_cast<std::uint64_t>(p.vectors->settings().distance)};
  for (const auto d : sample)
    identity.insert(identity.end(),
                    {d, p.index.value_embeddings[d].revision.value, p.index.value_embeddings[d].checksum});
  if (identity != p.caches->floor_sample) p.caches->auto_floor = floor_of(p, sample);
  p.caches->floor_sample = std::move(identity);
  p.caches->floor_documents = std::move(sample);
  p.caches->floor_candidates = by_key ? std::move(candidates) : doc_set{};
  p.caches->floor_puts = p.vectors->puts();
  return p.caches->auto_floor;
}

doc_set passing_vectors(const search_plan& p) {
  std::optional<doc_set> filtered;
  if (p.filter.filtered) filtered = documents_of(*p.filter.filtered, p.slots(), p.pacing);
  auto found = p.vectors->contained().among(filtered ? &*filtered : allowed_documents(p));
  if (p.filter.liked) found.erase(*p.filter.liked);
  return found;
}

void count_similar(const search_plan& p, nearest_values& near) {
  auto& similar = near.similar.emplace();
  for (const auto& hit : near.hits)
    if (hit.score >= near.floor) similar.insert(hit.doc);
  if (near.ceiling < near.floor || near.hits.size() == near.candidates.size()) return;
  const auto& request = p.request;
  const auto& index = *p.vectors;
  const bool is_quick = request.facets.empty() && request.distinct.empty() && request.sort.empty() &&
                        page_end(request) <= quick_count.values;
  const auto effort = is_quick ? quick_count : thorough_count;
  const auto vectors = near.candidates.size() * index.vectors() / index.documents();
  // The graph lacks the vectors that wait, and has those that the caller may not read.
  near.is_cut = !p.is_restricted && index.waiting() < vectors / 8 &&
                vectors * index.settings().dimension > effort.scanned_numbers;
  const auto query = index.probe(request.vector);
  similar = near.is_cut
                ? index.more_similar(query, near.floor, near.candidates, similar, effort.values, p.pacing)
                : index.all_similar(query, near.floor, near.candidates, p.pacing);
}

} // namespace

const doc_set* allowed_documents(const search_plan& p) {
  return p.scope && !p.filter.within ? p.view()->visible_documents() : or_null(p.filter.within);
}

/// A walk costs in proportion to its depth, and the comparisons after it to the size divided by that depth.
std::size_t walk_depth(const search_plan& p, std::size_t depth) {
  const auto size = p.is_restricted ? 0 : p.vectors->documents();
  return std::max({std::size_t{64}, static_cast<std::size_t>(std::sqrt(size) / 2), depth + depth / 2});
}

result<std::vector<vector_hit>> nearest_among(const search_plan& p, std::size_t depth, const doc_set* among,
                                              bool estimates) {
  doc_set others;
  if (const auto liked = p.filter.liked; liked && (!among || among->contains(*liked))) {
    others = among ? *among : p.vectors->contained();
    others.erase(*liked);
    among = &others;
  }
  // What a walk through the graph misses depends on all vectors in it.
  return p.is_restricted ? p.vectors->search_exactly(p.request.vector, depth, among, p.pacing)
                         : p.vectors->search(p.request.vector, depth, among, p.pacing, &p.space.walk(),
                                             {p.request.ef, estimates});
}

result<std::vector<vector_hit>> relevant_range(const search_plan& p) {
  // By default it does not depend on the filter, so that a facet's filter finds just what it has counted.
  if (!p.request.relevant_after_filter) return nearest_among(p, relevant_depth, allowed_documents(p));
  const auto passing = passing_vectors(p);
  return nearest_among(p, relevant_depth, &passing);
}

result<nearest_values> find_nearest(const search_plan& p, std::size_t depth, bool estimates) {
  const auto& request = p.request;
  nearest_values near;
  near.candidates = passing_vectors(p);
  const bool is_narrowed = near.candidates.size() < p.vectors->documents();
  auto hits = wants_relevant(p)
                  ? relevant_range(p)
                  : nearest_among(p, has_floor(p) ? walk_depth(p, 0) : depth,
                                  is_narrowed ? &near.candidates : nullptr, estimates && !has_floor(p));
  if (!hits) return hits.error();
  if (hits->empty()) return near;
  near.hits = std::move(*hits);
  near.ceiling = near.hits.back().score;
  if (!has_floor(p) && !wants_relevant(p)) return near;
  near.floor = request.auto_similarity
                   ? estimated_floor(p).value_or(-HUGE_VAL)
                   : request.min_similarity.value_or((near.hits.front().score + near.ceiling) / 2);
  std::erase_if(near.hits, [&](const vector_hit& hit) { return !near.candidates.contains(hit.doc); });
  count_similar(p, near);
  return near;
}

} // namespace troupe::search
