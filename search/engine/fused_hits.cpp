#include "search/engine/fused_hits.hpp"

#include "search/engine/hit_order.hpp"
#include "search/text/matching/text_search.hpp"

namespace troupe::search {

namespace {

/// A walk through the graph compares about so many vectors for each hit.
constexpr std::size_t comparisons_per_hit = 64;
constexpr std::size_t compared_at_once = 32;
/// Where the score is one of several sort keys, so many hits have one. The others have 0.
constexpr std::size_t sorted_scores_max = 2'000;
/// An explanation has the ranks up to this one.
constexpr std::size_t explained_ranks_max = 1'000;

bool scores_better(const ranked_hit& a, const ranked_hit& b) {
  return a.score != b.score ? a.score > b.score : precedes(a, b);
}

/// The best `depth` of some slots by their score.
class threshold_search {
public:
  threshold_search(const fused_hits& of, slot_set among, std::size_t depth)
      : of_(of), p_(of.plan), left_(std::move(among)), depth_(depth), ceiling_(of.near.ceiling) {}

  hit_list run() && {
    if (depth_ == 0) return {};
    offer_nearest(of_.near.hits);
    for (auto depth = walk_depth(p_, depth_); !is_full() && is_worth_a_walk(depth); depth *= 2)
      walk(depth);
    offer_matches(of_.scores.exact, false);
    offer_matches(of_.scores.some, true);
    drop_hopeless();
    for (auto depth = walk_depth(p_, depth_); is_worth_a_walk(depth); depth *= 4) {
      walk(depth);
      drop_hopeless();
    }
    left_.each([&](slot_t s) { offer(s, {}); });
    compare_waiting();
    std::sort_heap(best_.begin(), best_.end(), p_.pacing.comparing(scores_better));
    return std::move(best_);
  }

private:
  bool is_full() const { return best_.size() == depth_; }

  bool is_worth_a_walk(std::size_t depth) const {
    if (p_.is_restricted || ceiling_ < of_.near.floor || (p_.wants_text() && p_.request.vector_weight == 0))
      return false;
    auto compared = left_;
    compared.intersect(of_.with_vector);
    return compared.count() > comparisons_per_hit * depth;
  }

  void walk(std::size_t depth) {
    const auto among = documents_of(left_, p_.slots(), p_.pacing);
    const auto hits = nearest_among(p_, depth, &among, true).value();
    ceiling_ = hits.back().score;
    offer_nearest(hits);
  }

  void offer_nearest(std::span<const vector_hit> hits) {
    slot_set matching(p_.slots().end());
    are_nearest_ = true;
    for (const auto& hit : hits) {
      p_.pacing.spend(50);
      if (const auto s = p_.slot_of(hit.doc); of_.scores.some.contains(s))
        matching.insert(s);
      else if (left_.contains(s))
        offer(s, {});
    }
    offer_matches(std::move(matching), false);
    compare_waiting();
    are_nearest_ = false;
  }

  /// `skips`: none of them is exact or above the ceiling, so their text score alone may rule them out.
  void offer_matches(slot_set matching, bool skips) {
    matching.intersect(left_);
    if (matching.count() == 0) return;
    auto without_vector = matching;
    without_vector.subtract(of_.with_vector);
    const bool lack_vectors = without_vector.count() > 0;
    const auto most_words = of_.scores.all.count() > 0 ? word_match::all : word_match::some;
    const auto factor_max = skips && p_.boosts.factors ? p_.boosts.factors->factor_max() : 1;
    const auto ask = p_.matching_in_fields(*p_.query.tree, &matching);
    each_match(*p_.view(), *p_.index.settings.text, ask, [&](slot_t s, double score) {
      const auto fails_with = [&](std::optional<double> similarity) {
        return of_.scores.score_of({most_words, score, similarity, factor_max}) < best_.front().score;
      };
      if (skips && is_full() && fails_with(ceiling_) && (!lack_vectors || fails_with(std::nullopt)))
        return std::nextafter(score, HUGE_VAL);
      const auto words = of_.scores.all.contains(s) ? word_match::all : word_match::some;
      offer(s, {of_.scores.exact.contains(s) ? word_match::exact : words, score});
      return 0.0;
    });
    left_.subtract(matching);
    compare_waiting();
  }

  /// Precondition: none that is left has a word.
  void drop_hopeless() {
    if (of_.near.is_cut && ceiling_ < of_.near.floor) left_.intersect(of_.by_words);
    if (!is_full()) return;
    const auto most = of_.scores.score_of({.similarity = ceiling_}), needed = best_.front().score;
    if (p_.boosts.factors && most * needed > 0)
      p_.boosts.factors->keep_at_least(most > 0 ? needed / most : most / needed, left_);
    else if (most < needed)
      left_.clear();
  }

  struct candidate {
    ranked_hit hit;
    evidence known;
    double floor = 0;
  };

  /// Scores it with this similarity, and returns whether it would be among the best.
  bool enters(candidate& c, std::optional<double> similarity) const {
    if (similarity.value_or(-HUGE_VAL) < c.floor) return false;
    c.known.similarity = similarity;
    c.hit.score = of_.scores.score_of(c.known);
    if (is_full() && c.hit.score < best_.front().score) return false;
    if (!is_full() || c.hit.score > best_.front().score) return true;
    set_order_values(c.hit);
    return scores_better(c.hit, best_.front());
  }

  void offer(slot_t s, evidence e) {
    p_.pacing.spend(100);
    left_.erase(s);
    if (p_.boosts.factors) e.factor = p_.boosts.factors->factor(s);
    candidate c{{.plan = &p_, .doc = p_.slots().doc(s), .text_score = e.text_score},
                e,
                of_.by_words.contains(s) ? -HUGE_VAL : of_.near.floor};
    if (!of_.with_vector.contains(s)) {
      if (enters(c, std::nullopt)) keep(std::move(c.hit));
    } else if (are_nearest_ || enters(c, std::max(ceiling_, c.floor))) {
      waiting_.push_back(std::move(c));
      if (waiting_.size() == compared_at_once) compare_waiting();
    }
  }

  void compare_waiting() {
    std::vector<doc_id> docs(waiting_.size());
    std::ranges::transform(waiting_, docs.begin(), [](const candidate& c) { return c.hit.doc; });
    const auto bounds = p_.vectors->score_bounds(of_.query, docs, p_.pacing);
    for (std::size_t i = 0; i < docs.size(); ++i)
      if (const auto [low, high] = bounds[i]; std::isinf(high) || enters(waiting_[i], high))
        finish(waiting_[i], p_.vectors->compare(of_.query, docs[i], low));
    waiting_.clear();
  }

  void finish(candidate& c, const vector_hit& compared) {
    c.hit.has_vector = true;
    c.hit.vector_score = compared.score;
    c.hit.passage = compared.passage;
    if (enters(c, compared.score)) keep(std::move(c.hit));
  }

  void keep(ranked_hit r) {
    set_order_values(r);
    best_.push_back(std::move(r));
    std::push_heap(best_.begin(), best_.end(), scores_better);
    if (best_.size() <= depth_) return;
    std::pop_heap(best_.begin(), best_.end(), scores_better);
    best_.pop_back();
  }

  const fused_hits& of_;
  const search_plan& p_;
  slot_set left_; ///< not yet offered or ruled out
  std::size_t depth_;
  double ceiling_;                 ///< of the similarities of those
  bool are_nearest_ = false;       ///< those that are offered now may be above the ceiling
  std::vector<candidate> waiting_; ///< to be compared with the query
  hit_list best_;                  ///< a heap with the worst on top
};

/// The first `depth` of some slots by the sort keys of the request.
hit_list first_sorted(const fused_hits& of, const slot_set& among, std::size_t depth) {
  const auto& p = of.plan;
  const auto slot = [&](const ranked_hit& r) { return p.slot_of(r.doc); };
  const auto score = [&](const slot_set& slots, std::size_t most) {
    auto hits = threshold_search{of, slots, most}.run();
    std::ranges::sort(hits, {}, slot);
    return hits;
  };
  auto scored = score(among, p.order.has_scores() ? sorted_scores_max : 0);
  std::vector<scored_doc> scores;
  scores.reserve(scored.size());
  for (const auto& r : scored)
    scores.push_back({r.doc, r.score});
  auto hits = first_by_keys(p, among, depth, scores);
  slot_set page(p.slots().end());
  for (const auto& r : hits)
    page.insert(slot(r));
  if (!p.order.has_scores()) scored = score(page, hits.size());
  for (auto& r : hits)
    if (const auto same = std::ranges::lower_bound(scored, slot(r), {}, slot);
        same != scored.end() && same->doc == r.doc)
      r = *same;
  return hits;
}

slot_set slots_with_vector(const search_plan& p, const doc_set& candidates) {
  auto passing = p.index.text->slots_matching(p.matching({}, p.filter.passing()));
  return passing.count() == candidates.size() ? passing : slots_of(candidates, p.slots(), p.pacing);
}

} // namespace

fused_hits::fused_hits(const search_plan& p, meaning_scale scale, nearest_values nearest)
    : plan(p), near(std::move(nearest)), query(p.vectors->probe(p.request.vector)),
      with_vector(slots_with_vector(p, near.candidates)), scores(p, scale, with_vector),
      by_words(p.query.needs_all_words ? scores.all : scores.some) {
  for (const auto d : p.filter.pinned)
    by_words.insert(p.slot_of(d));
  if (!p.request.explain) return;
  const auto depth = std::max(explained_ranks_max, page_end(p.request));
  const auto by_meaning = nearest_among(p, depth, &near.candidates).value();
  for (std::uint32_t rank = 0; const auto& hit : by_meaning)
    ranks[hit.doc].second = ++rank;
  if (!p.wants_text()) return;
  for (std::uint32_t rank = 0; const auto& hit : p.index.text->search(p.text_search(depth)).hits)
    ranks[hit.doc].first = ++rank;
}

hit_list fused_hits::first(const slot_set& among, std::size_t depth) const {
  auto hits = plan.order.asked.empty() ? threshold_search{*this, among, depth}.run()
                                       : first_sorted(*this, among, depth);
  for (auto& r : hits)
    if (const auto own = ranks.find(r.doc); own != ranks.end())
      std::tie(r.text_rank, r.vector_rank) = own->second;
  return hits;
}

} // namespace troupe::search
