#include "search/engine/search_context.hpp"

#include "search/words/query_parser.hpp"

#include <algorithm>

namespace troupe::search {

search_context::search_context(const engine_indexes& in, const search_request& asked, const key_ranges* keys,
                               workspace& used, const known_elsewhere* elsewhere)
    : index(in), vectors(in.vectors ? &*in.vectors : nullptr), request(asked),
      readable(keys && !keys->all() ? keys : nullptr), is_restricted(readable || !asked.token_filter.empty()),
      space(used), pacing(used.pacing()), elsewhere_(elsewhere) {
  if (!index.text) return;
  for (const auto& field : request.fields)
    fields.push_back(read_weighted_field(field));
  const auto& key = index.settings.scope.synonyms_key;
  // The value of that key is not indexed, so no filter lets it pass.
  const bool reads_synonyms =
      key.empty() || (request.token_filter.empty() && (!readable || readable->contains(key)));
  if (index.synonym_rules && reads_synonyms) synonyms_ = &*index.synonym_rules;
  caches = &space.caches_of(index.cache_owner, index.settings.text->words);
  inverted_ = &index.text->inverted();
  if (!is_restricted && (request.prefix.empty() || index.docs.is_within(request.prefix))) {
    whole_view_.emplace(inverted(), pacing, &caches->postings);
    return;
  }
  scope = {readable ? readable->with_prefix(request.prefix) : key_ranges{{request.prefix}},
           request.token_filter};
  readable_view_ = &caches->views.of(*scope, index, words(), pacing, caches->postings);
}

std::variant<query_node, query_problem> search_context::read_query() const {
  auto read = parse_query(request.query, words(), request.now_ms);
  if (auto* tree = std::get_if<query_node>(&read); tree && synonyms_) synonyms_->add_to(*tree);
  return read;
}

typed_query search_context::read_typed(bool corrects) const {
  query_context context{synonyms_, {}, elsewhere_, corrects};
  if (index.of)
    for (const auto& field : index.of->settings.infix)
      if (fields.empty() || std::ranges::count(fields, field, &weighted_field::name) > 0)
        context.infix_fields.push_back(field);
  return {request, *index.text, words(), *view(), context};
}

std::optional<query_node> search_context::words_to_mark() const {
  if (request.syntax == search_syntax::plain) {
    if (auto typed = read_typed().words(); !typed.empty())
      return group_of(query_node::type::any_of, std::move(typed));
  } else if (auto read = read_query(); auto* tree = std::get_if<query_node>(&read)) {
    return std::move(*tree);
  }
  return std::nullopt;
}

} // namespace troupe::search
