// Turns ranked hits into an answer: values, highlights and explanations.

#include "search/documents/selection.hpp"
#include "search/engine/hit_groups.hpp"
#include "search/engine/hit_highlights.hpp"
#include "search/engine/hit_passages.hpp"
#include "search/engine/hit_position.hpp"
#include "search/engine/moved_hits.hpp"
#include "search/engine/stages.hpp"
#include "search/engine/warnings.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr std::size_t merged_warnings_max = 16;

void fill_hit(const ranked_hit& r, const std::optional<meaning_scale>& scale, search_hit& hit,
              std::size_t& highlight_bytes) {
  const auto& p = *r.plan;
  const auto e = p.index.docs.at(r.doc);
  hit.key = e.key;
  hit.mod_revision = e.mod_revision;
  hit.type = e.type;
  hit.score = r.score;
  if (p.order.mark) hit.position = position_of(r);
  hit.pinned = std::ranges::find(p.filter.pinned, r.doc) != p.filter.pinned.end();
  if (p.filter.places) hit.distance = p.filter.places->distance_of(p.slot_of(r.doc), *p.request.near);
  if (p.request.include_vectors && r.doc < p.index.value_embeddings.size())
    hit.vectors = p.index.value_embeddings[r.doc].stored;
  if (p.request.passages != 0) {
    hit.value = e.value;
    hit.passages = best_passages(p, r.doc, or_null(scale));
  } else if (p.request.values) {
    hit.value = e.value;
    p.pacing.spend(p.request.select.empty() ? 100 : 5 * e.value.size());
    select_members(hit, p.request.select);
  }
  if (!p.request.highlights) return;
  const auto nearest =
      r.has_vector ? std::optional{vector_hit{r.doc, r.vector_score, r.passage}} : std::nullopt;
  const auto* words = or_null(p.query.all_words ? p.query.all_words : p.query.tree);
  hit.highlights = highlights_of(p, p.index.document_of(r.doc), words, nearest, highlight_bytes);
}

/// Explains those hits of the page that this plan has found.
void explain_hits(const search_plan& p, std::span<const ranked_hit> page, std::span<search_hit> hits) {
  std::vector<doc_id> docs;
  for (const auto& r : page)
    if (r.plan == &p) docs.push_back(r.doc);
  if (docs.empty()) return;
  std::vector<std::vector<score_addend>> by_words(docs.size());
  if (p.wants_text() && p.order.has_scores()) by_words = p.index.text->explain(p.text_search(1), docs);
  for (std::size_t i = 0, next = 0; i < page.size(); ++i) {
    const auto& r = page[i];
    if (r.plan != &p) continue;
    auto& why = hits[i].explanation;
    why = {std::move(by_words[next++]), r.text_score, r.text_rank, r.vector_score, r.vector_rank, r.passage};
    if (!p.boosts.factors || (r.pin != 0 && r.score == 0)) continue;
    why->boosts = p.boosts.factors->explain(p.slot_of(r.doc));
    if (!p.wants_vectors()) why->text_score /= p.boosts.factors->factor(p.slot_of(r.doc));
  }
}

} // namespace

search_result present(std::span<const search_plan> plans, ranked_result ranked, std::size_t offset,
                      std::size_t limit) {
  auto out = std::move(ranked.summary);
  ranked.hits.resize(std::min(ranked.hits.size(), offset + limit));
  offset = std::min(offset, ranked.hits.size());
  // The followers of all groups are presented behind the page, and then moved into their groups.
  std::vector<hit_group> groups;
  if (!ranked.grouped.empty())
    groups = groups_of(plans, ranked.grouped, std::span{ranked.hits}.subspan(offset));
  for (const auto& group : groups)
    ranked.hits.insert(ranked.hits.end(), group.followers.begin(), group.followers.end());
  const auto page = std::span{ranked.hits}.subspan(offset);
  out.hits.reserve(page.size());
  std::optional<meaning_scale> scale;
  if (const auto& asked = plans.front().request; asked.passages != 0 && asked.mode == search_mode::hybrid)
    scale.emplace(plans);
  for (auto highlight_bytes = highlight_bytes_max; const auto& r : page)
    fill_hit(r, scale, out.hits.emplace_back(), highlight_bytes);
  for (const auto& p : plans) {
    if (p.request.explain) explain_hits(p, page, out.hits);
    for (const auto& step : p.filter.steps)
      if (out.plan.size() < plan_steps_max) out.plan.push_back(step);
    for (auto& warning : collection_warnings(p, out.total == 0))
      if (plans.size() == 1 || out.warnings.size() < merged_warnings_max)
        out.warnings.push_back(std::move(warning));
  }
  out.rewritten = rewritten_matches(plans);
  auto of_comparisons = comparison_warnings(plans, out.total == 0);
  if (!of_comparisons) return of_comparisons.error();
  std::ranges::move(*of_comparisons, std::back_inserter(out.warnings));
  std::ranges::move(query_warnings(plans, out.total == 0), std::back_inserter(out.warnings));
  for (auto i = groups.size(); i-- > 0;) {
    const auto followers = out.hits.end() - std::ssize(groups[i].followers);
    out.hits[i].group_count = groups[i].count;
    std::move(followers, out.hits.end(), std::back_inserter(out.hits[i].group_hits));
    out.hits.erase(followers, out.hits.end());
  }
  return out;
}

} // namespace troupe::search
