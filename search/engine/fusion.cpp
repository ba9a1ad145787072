#include "search/engine/fusion.hpp"

#include "search/engine/vector_hits.hpp"
#include "search/text/matching/text_search.hpp"

#include <cfloat>
#include <map>

namespace troupe::search {

namespace {

/// Of each engine, to estimate the scale of an unknown model.
constexpr std::size_t scale_sample_size = 32;
/// So few values may all be related to the query. From here on the estimate counts more and more.
constexpr double scale_sample_min = 8;
/// Within this distance from 0 and from 1 a share is bent, so that it reaches neither.
constexpr double share_margin = 0.1;
/// In typical scores. BM25 alone would bury a long text that has just what was asked for.
constexpr double all_words_bonus = 0.5;
/// Words stand in for meaning with at most so many times their own weight, so that they fade with it.
constexpr double stand_in_ratio_max = 10;
/// A text score that is so many times another one has clearly more of the words.
constexpr double clear_lead = 2;

/// The first keys: all nodes take the same ones, and few writes change them.
doc_set scale_sample(const search_plan& p) {
  auto candidates = p.vectors->contained().among(allowed_documents(p));
  if (candidates.size() <= scale_sample_size) return candidates;
  doc_set sample;
  p.index.docs.each_among(candidates, {p.request.prefix, ""}, p.pacing, [&](doc_id d) {
    sample.insert(d);
    return sample.size() < scale_sample_size;
  });
  return sample;
}

double length_of(const std::vector<float>& v, std::size_t dimension) {
  return std::sqrt(
      -distance_for(vector_metric::inner_product, widest_simd())({v.data()}, {v.data()}, dimension));
}

/// A word that no value has counts as an average one.
double typical_score_of(const search_plan& p, std::span<const query_node> words) {
  double sum = 0, known = 0;
  for (const auto& word : words)
    if (const auto score = typical_score(*p.view(), p.matching_in_fields(word, nullptr)); score > 0) {
      sum += score;
      ++known;
    }
  return sum * static_cast<double>(words.size()) / std::max(known, 1.0);
}

} // namespace

meaning_scale::meaning_scale(std::span<const search_plan> plans) {
  const auto& request = plans.front().request;
  if (request.mode != search_mode::hybrid) return;
  const auto& settings = plans.front().vectors->settings();
  if (settings.unrelated_is_zero && settings.distance == vector_metric::cosine) return;
  is_l2_ = settings.distance == vector_metric::l2;
  same_ = settings.distance == vector_metric::cosine ? 1 : 0;
  std::vector<double> scores, lengths;
  for (const auto& p : plans) {
    const auto sample = scale_sample(p);
    const auto hits = p.vectors->search_exactly(request.vector, sample.size(), &sample, p.pacing);
    if (!hits) return; // rank() reports it
    for (const auto& hit : *hits) {
      scores.push_back(linear(hit.score));
      if (settings.distance == vector_metric::inner_product)
        lengths.push_back(length_of(p.vectors->vectors_of(hit.doc), settings.dimension));
    }
  }
  // Quantiles, so that a few odd vectors change nothing.
  std::ranges::sort(scores);
  std::ranges::sort(lengths);
  if (!lengths.empty()) same_ = length_of(request.vector, settings.dimension) * lengths[lengths.size() / 2];
  if (!scores.empty()) unrelated_ = scores[scores.size() / 4];
  const auto trust =
      (static_cast<double>(scores.size()) - scale_sample_min) / (scale_sample_size - scale_sample_min);
  if (!is_l2_)
    unrelated_ = std::clamp(unrelated_, 0.0, (1 - share_margin) * same_) * std::clamp(trust, 0.0, 1.0);
  if (unrelated_ == same_) unrelated_ = same_ - 1;
}

double meaning_scale::share_of(double similarity) const {
  const auto bent = [](double x) { return share_margin * share_margin / (2 * share_margin - x); };
  const auto x = (linear(similarity) - unrelated_) / (same_ - unrelated_);
  return x < share_margin ? bent(x) : x > 1 - share_margin ? 1 - bent(1 - x) : x;
}

fusion::fusion(const search_plan& p, meaning_scale scale, const slot_set& with_vector)
    : some(p.slots().end()), all(some), exact(some), request_(p.request), scale_(scale) {
  if (!p.wants_text()) return;
  const auto& query = p.query;
  const auto& words =
      query.tree->tag == query_node::type::preferred ? query.tree->children.front() : *query.tree;
  const bool takes_any = words.tag == query_node::type::any_of;
  typical_ = typical_score_of(p, takes_any ? std::span{words.children} : std::span{&words, 1});
  some = p.slots_matching(words);
  if (query.all_words)
    all = p.slots_matching(*query.all_words);
  else if (!takes_any)
    all = some;
  if (query.whole && !query.whole->children.empty()) exact = p.slots_matching(*query.whole);
  exact.intersect(some);
  all.intersect(some);
  all.unite(exact);
  auto without_vector = some;
  without_vector.subtract(with_vector);
  if (without_vector.count() > 0) find_rivals(p, takes_any ? or_null(query.all_words) : &words);
}

void fusion::find_rivals(const search_plan& p, const query_node* all_words) {
  std::map<slot_t, std::pair<double, double>> nearest;
  slot_set lacking(p.slots().end());
  for (const auto hits = nearest_among(p, walk_depth(p, 0), allowed_documents(p)); const auto& hit : *hits) {
    nearest[p.slot_of(hit.doc)].second = scale_.share_of(hit.score);
    lacking.insert(p.slot_of(hit.doc));
  }
  if (all_words) lacking.subtract(p.index.text->slots_matching(p.matching_in_fields(*all_words, &lacking)));
  each_match(*p.view(), *p.index.settings.text, p.matching_in_fields(*p.query.tree, &lacking),
             [&](slot_t s, double score) {
               nearest[s].first = score;
               return 0.0;
             });
  lacking.each([&](slot_t s) { rivals_.push_back(nearest[s]); });
}

double fusion::assumed_meaning(const evidence& e, double by_words) const {
  for (const auto& [text_score, share] : rivals_)
    if (e.words >= word_match::all || (text_score > 0 && e.text_score > clear_lead * text_score))
      by_words = std::max(by_words, share);
  return by_words;
}

double fusion::score_of(const evidence& e) const {
  if (request_.mode == search_mode::semantic) {
    const auto similarity = e.similarity.value_or(0);
    return similarity < 0 ? similarity / e.factor : similarity * e.factor;
  }
  const bool has_all = e.words >= word_match::all;
  const auto ratio = (typical_ > 0 ? e.text_score / typical_ : 0) + (has_all ? all_words_bonus : 0);
  const auto by_words = 1 - 1 / (1 + ratio);
  const auto stand_in_weight = std::min(request_.vector_weight, stand_in_ratio_max * request_.text_weight);
  const auto by_meaning = e.similarity ? request_.vector_weight * scale_.share_of(*e.similarity)
                                       : stand_in_weight * assumed_meaning(e, by_words);
  const auto lead = e.words == word_match::exact ? request_.text_weight + stand_in_weight : 0;
  return std::min((request_.text_weight * by_words + by_meaning + lead) * e.factor, DBL_MAX);
}

} // namespace troupe::search
