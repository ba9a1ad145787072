#include "search/engine/catalog_search.hpp"

#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "search/engine/catalog_matches.hpp"
#include "search/engine/catalog_selection.hpp"
#include "search/engine/catalog_vectors.hpp"
#include "search/engine/search_context.hpp"
#include "search/engine/search_plan.hpp"
#include "search/engine/workspace.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Each engine of a search has a copy of the filter.
constexpr std::size_t copied_filter_bytes_max = limits::collections_max * limits::search_query_bytes_max;

/// Whether the engine of the keys outside of collections can be asked the search as it is.
bool is_plain(const catalog& from, const search_request& request) {
  return from.settled() && from.parts().empty() && request.collection.empty();
}

std::optional<search_result> problem_with_collection(const collection& named, bool needs_vectors) {
  if (!named.settings.index)
    return bad_search("collection", "the collection " + named.name + " is not indexed");
  if (needs_vectors && !named.settings.embed)
    return bad_search("mode", "the collection " + named.name + " has no vectors");
  return std::nullopt;
}

void warn_of_unsearched(search_result& found, const search_request& request, const collection_table& table,
                        const index_scope& scope, key_ranges keys) {
  const std::string part = request.collection.empty() ? "prefix: " : "collection: ";
  const auto is_searched = [&](const key_ranges& some) {
    return !some.empty() && (!request.keys || std::ranges::any_of(*request.keys, [&](const auto& key) {
      return some.contains(key);
    }));
  };
  for (const auto* one : table.overlapping(keys))
    if (const auto wrong = problem_with_collection(*one, request.mode != search_mode::text);
        wrong && is_searched(keys.with_prefix(one->settings.prefix))) {
      found.warnings.push_back(part + wrong->detail);
      break;
    }
  for (const auto& prefix : scope.prefixes)
    keys = keys.without_prefix(prefix);
  if (found.total == 0 && !scope.prefixes.empty() && is_searched(keys))
    found.warnings.push_back(part + "[search] prefixes leaves out some of these keys");
}

bool has_points_in(const collection_settings& settings, const std::string& field) {
  return field.empty() ? !settings.geo.empty() : std::ranges::count(settings.geo, field) > 0;
}

/// Whether a collection with some of these keys has points in the fields that the search names.
std::optional<search_result> problem_with_places(const search_request& request, const collection_table& table,
                                                 const key_ranges& keys) {
  const auto check = [&](const char* part, const std::string& field) -> std::optional<search_result> {
    for (const auto* one : table.overlapping(keys))
      if (has_points_in(one->settings, field)) return std::nullopt;
    return bad_search(part, "no searched collection has " + (field.empty() ? "a field" : quoted_key(field)) +
                                " in its setting geo");
  };
  if (request.near)
    if (auto wrong = check("near", request.near->field)) return wrong;
  return request.box ? check("box", request.box->field) : std::nullopt;
}

/// Returns whether the source has any value that passes the filter of the caller's token, if there is one.
bool has_passing_values(const search_source& one, workspace& space) {
  if (one.request.token_filter.empty()) return true;
  const search_context c{one.index->indexes(), one.request, or_null(one.readable), space};
  return c.scope && c.view()->documents() > 0;
}

/// Returns whether the key is indexed and has the prefix of the search, and the caller may read its value.
bool is_readable(const catalog& from, const std::string& key, const search_request& request,
                 const key_ranges* readable, workspace& space) {
  if (!key.starts_with(request.prefix) || (readable && !readable->contains(key))) return false;
  const auto& owner = from.owner_of(key).index;
  if (!owner || !owner->revision_of(key)) return false;
  if (request.token_filter.empty()) return true;
  search_request bare;
  bare.token_filter = request.token_filter;
  const search_context c{owner->indexes(), bare, readable, space};
  const auto d = c.index.docs.find(key);
  return d && c.scope && c.view()->visible_documents()->contains(*d);
}

} // namespace

search_result search_in(const catalog& from, const search_request& request, const key_ranges* readable,
                        workspace* space) {
  workspace own;
  auto& used = space ? *space : own;
  if (request.matches_from) return list_matches(from, request, readable, used);
  if (request.include_vectors && !from.may_keep_vectors())
    return bad_search("include_vectors", "it needs the vector index, which this node does not keep");
  if (request.like && request.vector.empty()) {
    const key_ranges none;
    const bool is_shown = is_readable(from, *request.like, request, readable, used);
    auto vector = vector_like(from, *request.like, is_shown ? readable : &none);
    if (!vector) return bad_search("like", vector.error().detail);
    auto with_vector = request;
    with_vector.vector = *std::move(vector);
    return search_in(from, with_vector, readable, space);
  }
  const auto* named = from.table().named(request.collection);
  const auto is_indexed = [&](const std::string& key) {
    return (!named || key.starts_with(named->settings.prefix)) &&
           is_readable(from, key, request, readable, used);
  };
  const bool lacks_vectors =
      request.mode != search_mode::text && is_within_collection_without_vectors(from.table(), request);
  // A list with stray blanks or quotes would look like one without hits.
  const auto with_warning = [&](search_result found) {
    if (const auto& listed = request.keys; listed && !listed->empty() && found.code == search_outcome::ok &&
                                           found.total == 0 && std::ranges::none_of(*listed, is_indexed))
      found.warnings.push_back("keys: none of them is in the index; the first is " +
                               quoted_key(listed->front()));
    if ((named || !request.prefix.empty()) && found.code == search_outcome::ok &&
        (found.total == 0 || lacks_vectors))
      warn_of_unsearched(found, request, from.table(), from.settings().scope,
                         keys_of(from, request, readable).value());
    return found;
  };
  if (is_plain(from, request) && !request.near && !request.box)
    return with_warning(from.rest().index->search(request, readable, space));
  const auto keys = keys_of(from, request, readable);
  if (!keys) return unknown_collection(request);
  if (named)
    if (auto wrong = problem_with_collection(*named, request.mode == search_mode::semantic))
      return *std::move(wrong);
  if (auto wrong = problem_with_places(request, from.table(), *keys)) return *std::move(wrong);
  auto choice = model_for(from, request, readable);
  if (choice.refusal) return *std::move(choice.refusal);
  if (const auto bytes = request.filter.size();
      bytes > limits::search_query_bytes_max &&
      bytes * searched_parts(from, request, *keys).size() > copied_filter_bytes_max)
    return bad_search("filter", "it is too long for so many collections; name a collection or a prefix");
  auto sources = sources_of(from, *keys, request, readable);
  std::erase_if(sources, [&](const search_source& one) { return !has_passing_values(one, used); });
  // A search that can find nothing may still be wrong.
  if (sources.empty()) {
    const key_ranges none;
    const auto has_model = [&](const auto& one) {
      return &model_of(one.second.of.get(), from.cluster_model()) == choice.model;
    };
    const auto& chosen = choice.model == &from.cluster_model()
                             ? from.rest()
                             : std::ranges::find_if(from.parts(), has_model)->second;
    if (chosen.index) return with_warning(chosen.index->search(request, &none, space));
    search_result nothing;
    for (const auto& facet : request.facets)
      nothing.facets.push_back({facet.field, {}});
    return with_warning(std::move(nothing));
  }
  if (from.table().has_models() && request.mode != search_mode::text)
    hide_other_vectors(sources, *choice.model, from.cluster_model());
  const auto& first = sources.front();
  auto found = sources.size() > 1 ? merged_search(request, sources, used)
                                  : first.index->search(first.request, or_null(first.readable), space);
  // The caller has not named the fields of a collection, so it is not warned of them.
  if (request.fields.empty())
    std::erase_if(found.warnings, [](const std::string& warning) { return warning.starts_with("fields: "); });
  if (!choice.warning.empty() && found.code == search_outcome::ok)
    found.warnings.push_back(std::move(choice.warning));
  return with_warning(std::move(found));
}

std::vector<mistyped_word> mistyped_words(const catalog& from, const search_request& request,
                                          const key_ranges* readable, workspace* space) {
  if (is_plain(from, request)) return from.rest().index->mistyped_words(request, readable, space);
  workspace own;
  std::optional<std::vector<mistyped_word>> everywhere;
  for (const auto& one : select_parts(from, keys_of(from, request, readable).value_or(key_ranges{}))) {
    if (space && request.keys) space->pacing().spend(50 * request.keys->size());
    const auto source = source_of(from, *one.in, request, readable);
    if (!has_passing_values(source, space ? *space : own)) continue;
    auto here = source.index->mistyped_words(source.request, or_null(source.readable), space);
    const auto is_fine_here = [&](const mistyped_word& word) {
      return std::ranges::find(here, word.begin, &mistyped_word::begin) == here.end();
    };
    if (everywhere)
      std::erase_if(*everywhere, is_fine_here);
    else
      everywhere = std::move(here);
    if (everywhere->empty()) break;
  }
  return std::move(everywhere).value_or(std::vector<mistyped_word>{});
}

void add_highlights(const catalog& from, const search_request& request, search_hit& hit,
                    std::size_t& bytes_left, const key_ranges* readable, workspace* space) {
  if (is_plain(from, request))
    return from.rest().index->add_highlights(request, hit, bytes_left, readable, space);
  const auto& owner = from.owner_of(hit.key);
  if (!owner.index || browses(request)) return;
  const auto source = source_of(from, owner, request, readable);
  workspace own;
  std::vector<search_source> all;
  known_elsewhere known;
  const known_elsewhere elsewhere = [&](std::uint32_t begin) {
    if (!known) {
      all = sources_of(from, keys_of(from, request, readable).value_or(key_ranges{}), request, readable);
      known = known_in(all, space ? *space : own);
    }
    return known(begin);
  };
  const bool is_merged =
      request.collection.empty() && (!owner.of || !request.prefix.starts_with(owner.of->settings.prefix));
  owner.index->add_highlights(source.request, hit, bytes_left, or_null(source.readable), space,
                              is_merged ? &elsewhere : nullptr);
}

bool lacks_values_for(const catalog& from, const search_request& request, const key_ranges& readable) {
  if (from.settled()) return false;
  const auto keys = keys_of(from, request, &readable);
  if (!keys) return false;
  if (request.matches_from) return !is_settled_for(from, *keys);
  const auto searched = from.table().overlapping(*keys);
  // Without text search, the first rule or boost of a collection needs a new index.
  const auto lacks_ranking = [&](const collection* wanted) {
    const auto& own = wanted->settings;
    const auto& had = from.part_around(own.prefix).index;
    return own.embeds() && !(own.rules.empty() && own.boosts.empty()) && had && !had->indexes().text;
  };
  if (!from.has_text() && std::ranges::any_of(searched, lacks_ranking)) return true;
  const auto lacks_points = [&](const collection* wanted) {
    const auto& own = wanted->settings;
    const auto& had = from.part_around(own.prefix).of;
    return own.index && !own.geo.empty() && !(had && std::ranges::is_permutation(had->settings.geo, own.geo));
  };
  if ((request.near || request.box) && std::ranges::any_of(searched, lacks_points)) return true;
  return std::ranges::any_of(from.parts(), [&](const auto& one) {
    const auto& had = one.second.of->settings;
    if (had.index && (had.embed || !request.wait_vectors)) return false;
    return !(from.is_wanted(one.first) && from.is_built(*from.table().of_key(one.first))) &&
           !keys->with_prefix(one.first).empty();
  });
}

} // namespace troupe::search
