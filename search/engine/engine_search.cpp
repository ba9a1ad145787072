#include "search/engine/hit_highlights.hpp"
#include "search/engine/hit_position.hpp"
#include "search/engine/stages.hpp"

namespace troupe::search {

namespace {

/// None also if the value or the model has changed since the hit was found.
std::optional<vector_hit> nearest_passage_of(const search_context& c, const search_hit& hit) {
  const auto d = c.wants_vectors() && c.index.vectors ? c.index.docs.find(hit.key) : std::nullopt;
  if (!d || c.index.docs.at(*d).mod_revision != hit.mod_revision) return std::nullopt;
  doc_set only;
  only.insert(*d);
  const auto found = c.index.vectors->search_exactly(c.request.vector, 1, &only, c.pacing);
  return found && !found->empty() ? std::optional{found->front()} : std::nullopt;
}

} // namespace

search_result engine::search(const search_request& request, const key_ranges* readable,
                             workspace* space) const {
  workspace own;
  auto plan = prepare({indexes(), request, readable, space ? *space : own});
  if (!plan) return plan.error();
  prefer_complete_matches({&*plan, 1});
  if (auto gone = prepare_pages(request, {&*plan, 1})) return *std::move(gone);
  auto ranked = rank({&*plan, 1});
  return ranked ? present({&*plan, 1}, std::move(*ranked), request.offset, request.limit) : ranked.error();
}

std::vector<mistyped_word> engine::mistyped_words(const search_request& request, const key_ranges* readable,
                                                  workspace* space) const {
  if (!indexes().text || !request.typos || request.syntax != search_syntax::plain) return {};
  workspace own;
  return search_context{indexes(), request, readable, space ? *space : own}.read_typed().mistyped();
}

void engine::add_highlights(const search_request& request, search_hit& hit, std::size_t& bytes_left,
                            const key_ranges* readable, workspace* space,
                            const known_elsewhere* elsewhere) const {
  workspace own;
  const search_context c{indexes(), request, readable, space ? *space : own, elsewhere};
  const auto add = [&](const query_node* words) {
    const auto value = hit.value.loaded();
    const document d{hit.key,          value.view(), hit.type,
                     hit.mod_revision, {},           indexes().settings.scope.json_values};
    hit.highlights = highlights_of(c, d, words, nearest_passage_of(c, hit), bytes_left);
  };
  if (request.query.empty() && !c.wants_vectors()) return;
  if (!indexes().text || request.query.empty()) return add(nullptr);
  auto& last = c.caches->last_marked;
  if (!last || *last != request || last->is_merged != (elsewhere != nullptr) || last->scope != c.scope ||
      last->has_synonyms != c.has_synonyms())
    last = {request.query, request.syntax,    request.typos,        request.as_you_type,
            c.scope,       c.words_to_mark(), elsewhere != nullptr, c.has_synonyms()};
  add(or_null(last->query));
}

} // namespace troupe::search
