// Hits by meaning, and their fusion with those by words.

#include "search/engine/engine_impl.hpp"

#include <algorithm>
#include <cmath>

namespace troupe::search {

bool engine::impl::plan::wants_relevant() const {
  return (request.relevant || !order.empty()) && !has_floor();
}

/// The nearest documents, best first. If far ones are left out it also sets `near`.
result<std::vector<engine::impl::ranked>> engine::impl::vector_hits(plan& p, std::size_t depth) const {
  // What is relevant does not depend on the filter, or a facet would not find as many as it has counted.
  std::optional<doc_set> passing;
  if (p.is_filtered && !p.wants_relevant()) passing = documents_of(*p.among, slots(), p.pacing);
  const auto* allowed = passing ? &*passing : p.allowed();
  if (p.wants_relevant()) depth = fusion_depth;
  // What a walk through the graph misses depends on all vectors in it.
  auto found = p.restricted ? vectors->search_exactly(p.request.vector, depth, allowed, p.pacing)
                            : vectors->search(p.request.vector, depth, allowed, p.pacing, &p.space.walk());
  if (!found) return found.error();
  if (p.has_floor() || p.wants_relevant()) {
    const auto middle = found->empty() ? 0 : (found->front().score + found->back().score) / 2;
    const auto least = p.request.auto_similarity ? estimated_floor(p).value_or(-HUGE_VAL)
                                                 : p.request.min_similarity.value_or(middle);
    std::erase_if(*found, [&](const vector_hit& hit) {
      return hit.score < least || (p.is_filtered && !p.among->contains(slot_of(hit.doc)));
    });
    p.near.emplace();
    for (auto& each : *found)
      p.near->insert(each.doc);
  }
  std::vector<ranked> hits;
  for (auto& each : *found) {
    ranked r;
    r.doc = each.doc;
    r.score = r.vector_score = each.score;
    r.vector_rank = static_cast<std::uint32_t>(hits.size() + 1);
    r.passage = each.passage;
    hits.push_back(r);
  }
  return hits;
}

doc_set engine::impl::found_by_meaning(const plan& p) const {
  if (p.near) return *p.near;
  auto near = vectors->contained();
  if (p.is_filtered)
    near.intersect(documents_of(*p.among, slots(), p.pacing));
  else if (const auto* allowed = p.allowed())
    near.intersect(*allowed);
  return near;
}

/// Adds the documents that were found by meaning, each with the score of its words, if it has any.
void engine::impl::join(const plan& p, std::vector<ranked>& texts, const std::vector<ranked>& others) const {
  const auto by_doc = [](const ranked& a, const ranked& b) { return a.doc < b.doc; };
  const auto place = [&](doc_id d) { return std::ranges::lower_bound(texts, d, {}, &ranked::doc); };
  std::sort(texts.begin(), texts.end(), by_doc);
  doc_set further;
  for (auto& each : others)
    if (const auto at = place(each.doc); at == texts.end() || at->doc != each.doc) further.insert(each.doc);
  auto ask = text_part(p, further.size());
  ask.within = &further;
  for (auto& hit : text->search(ask).hits) {
    ranked r;
    r.doc = hit.doc;
    r.has_words = true;
    r.text_score = hit.score;
    further.erase(hit.doc);
    texts.push_back(r);
  }
  further.each([&](doc_id d) { texts.emplace_back().doc = d; });
  std::sort(texts.begin(), texts.end(), by_doc);
  for (auto& each : others) {
    auto& r = *place(each.doc);
    r.vector_score = each.vector_score;
    r.vector_rank = each.vector_rank;
    r.passage = each.passage;
  }
}

double engine::impl::fused_score(const search_request& request, const ranked& r, double best, double nearest,
                                 double farthest) {
  const double by_words = !r.has_words ? 0 : best > 0 ? r.text_score / best : 1;
  const double by_meaning = r.vector_rank == 0 ? 0
                            : nearest > farthest
                                ? std::max((r.vector_score - farthest) / (nearest - farthest), 0.0)
                                : 1;
  return request.text_weight * by_words + request.vector_weight * by_meaning +
         (r.is_whole ? request.text_weight + request.vector_weight : 0);
}

/// Combines both rankings by their scores, each scaled to what it has at most (Bruch, Gai and Ingber, "An
/// Analysis of Fusion Functions for Hybrid Retrieval", TOIS 2023). Best first, unless they are to be sorted
/// by fields. A value of which a text is the query itself comes first, whatever it means to the model.
std::vector<engine::impl::ranked> engine::impl::fused(const plan& p, std::vector<ranked> texts,
                                                      const std::vector<ranked>& others) const {
  join(p, texts, others);
  if (p.whole && !p.whole->children.empty()) {
    auto ask = text_part(p, 0);
    ask.query = &*p.whole;
    const auto wholes = text->slots_matching(ask);
    for (auto& r : texts)
      r.is_whole = r.has_words && wholes.contains(slot_of(r.doc));
  }
  double most = 0; // of the others: texts that are the query score more than any
  double most_of_wholes = 0;
  for (auto& r : texts) {
    auto& of_its_kind = r.is_whole ? most_of_wholes : most;
    of_its_kind = std::max(of_its_kind, r.text_score);
  }
  const auto nearest = others.empty() ? 0 : others.front().vector_score;
  const auto farthest =
      others.empty() ? 0 : others[std::min<std::size_t>(others.size(), fusion_depth) - 1].vector_score;
  for (auto& r : texts)
    r.score =
        boosted(p, r.doc, fused_score(p.request, r, r.is_whole ? most_of_wholes : most, nearest, farthest));
  if (p.order.empty()) sort_hits(p, texts);
  return texts;
}

std::vector<engine::impl::ranked> engine::impl::first_scored(const plan& p, const std::vector<ranked>& scored,
                                                             const slot_set& among, std::size_t depth) const {
  std::vector<const ranked*> inside;
  for (const auto& r : scored)
    if (among.contains(slot_of(r.doc))) inside.push_back(&r);
  std::vector<ranked> hits;
  if (p.order.empty()) {
    for (std::size_t i = 0; i < std::min(depth, inside.size()); ++i)
      hits.push_back(*inside[i]);
    return hits;
  }
  const auto slot = [&](const ranked* r) { return slot_of(r->doc); };
  std::ranges::sort(inside, {}, slot);
  std::vector<scored_doc> scores;
  scores.reserve(inside.size());
  for (const auto* r : inside)
    scores.push_back({r->doc, r->score});
  hits = first_by_keys(p, among, depth, scores);
  for (auto& hit : hits) {
    const auto known = std::ranges::lower_bound(inside, slot(&hit), {}, slot);
    auto values = std::move(hit.order_values);
    if (known != inside.end() && (*known)->doc == hit.doc)
      hit = **known;
    else
      hit.has_words = true;
    hit.order_values = std::move(values);
  }
  return hits;
}

} // namespace troupe::search
