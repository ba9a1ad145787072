// Turns ranked hits into an answer: values, highlights and explanations.

#include "search/documents/selection.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/engine/passage_snippet.hpp"
#include "search/engine/stages.hpp"
#include "search/engine/warnings.hpp"
#include "search/text/highlighter.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr std::size_t merged_warnings_max = 16;

std::size_t nodes_in(const query_node& query) {
  std::size_t count = 1;
  for (const auto& child : query.children)
    count += nodes_in(child);
  return count;
}

std::vector<search_snippet> highlights_of(const ranked_hit& r, std::size_t& bytes_left) {
  const auto& index = r.plan->index;
  const auto d = index.document_of(r.doc);
  if (const auto& query = r.plan->query; query.tree && query.tree->tag != query_node::type::everything) {
    auto marked = marked_words(*r.plan, d, query.all_words ? *query.all_words : *query.tree, bytes_left);
    if (!marked.empty()) return marked;
  }
  if (r.vector_rank == 0 || r.passage >= index.value_embeddings[r.doc].passages.size()) return {};
  auto near = passage_snippet(embeddable_text(d, index.settings.embedded, index.settings.html),
                              index.value_embeddings[r.doc].passages[r.passage]);
  if (!near) return {};
  return {std::move(*near)};
}

void fill_hit(const ranked_hit& r, search_hit& hit, std::size_t& highlight_bytes) {
  const auto& p = *r.plan;
  const auto e = p.index.docs.at(r.doc);
  hit.key = e.key;
  hit.mod_revision = e.mod_revision;
  hit.type = e.type;
  hit.score = r.score;
  hit.pinned = std::ranges::find(p.filter.pinned, r.doc) != p.filter.pinned.end();
  if (p.filter.places) hit.distance = p.filter.places->distance_of(p.slot_of(r.doc), *p.request.near);
  if (p.request.values) {
    hit.value = e.value;
    p.pacing.spend(p.request.select.empty() ? 100 : 5 * e.value.size());
    select_members(hit, p.request.select);
  }
  if (p.request.highlights) hit.highlights = highlights_of(r, highlight_bytes);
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

std::vector<search_snippet> marked_words(const search_context& c, const document& d, const query_node& query,
                                         std::size_t& bytes_left) {
  if (bytes_left == 0) return {};
  c.pacing.spend(2'000 + (30 + 10 * nodes_in(query)) * std::min(d.value.size(), bytes_left));
  auto content = extract(d, c.index.settings.searched, c.index.settings.html);
  if (!c.fields.empty())
    std::erase_if(content.texts, [&](const text_part& part) {
      return std::ranges::count(c.fields, part.field, &weighted_field::name) == 0;
    });
  snippet_settings snippets;
  snippets.text_bytes_max = std::min(snippets.text_bytes_max, bytes_left);
  bytes_left -= std::min(bytes_left, std::max<std::size_t>(d.value.size(), 1));
  return highlight(content, query, c.words(), snippets);
}

search_result present(std::span<const search_plan> plans, ranked_result ranked, std::size_t offset) {
  auto out = std::move(ranked.summary);
  const auto page = std::span{ranked.hits}.subspan(std::min(offset, ranked.hits.size()));
  out.hits.reserve(page.size());
  for (auto highlight_bytes = highlight_bytes_max; const auto& r : page)
    fill_hit(r, out.hits.emplace_back(), highlight_bytes);
  for (const auto& p : plans) {
    if (p.request.explain) explain_hits(p, page, out.hits);
    for (auto& warning : collection_warnings(p, out.total == 0))
      if (plans.size() == 1 || out.warnings.size() < merged_warnings_max)
        out.warnings.push_back(std::move(warning));
  }
  return out;
}

} // namespace troupe::search
