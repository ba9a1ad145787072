#include "search/engine/stages.hpp"

namespace troupe::search {

search_result engine::search(const search_request& request, const key_ranges* readable,
                             workspace* space) const {
  workspace own;
  const auto plan = prepare({indexes(), request, readable, space ? *space : own});
  if (!plan) return plan.error();
  auto ranked = rank(*plan);
  return ranked ? present({&*plan, 1}, std::move(*ranked), request.offset) : ranked.error();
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
  if (!indexes().text || request.query.empty()) return;
  workspace own;
  const search_context c{indexes(), request, readable, space ? *space : own, elsewhere};
  auto& last = c.caches->last_marked;
  if (!last || *last != request || last->is_merged != (elsewhere != nullptr) ||
      (readable ? last->readable != *readable : last->readable.has_value())) {
    last = {request.query, request.syntax,    request.typos,       request.as_you_type,
            std::nullopt,  c.words_to_mark(), elsewhere != nullptr};
    if (readable) last->readable = *readable;
  }
  if (last->query)
    hit.highlights = marked_words(c, {hit.key, hit.value.loaded().view(), hit.type, hit.mod_revision},
                                  *last->query, bytes_left);
}

} // namespace troupe::search
