// Which engines a search concerns, and what each of them is asked.

#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/query.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/merged_counts.hpp"
#include "search/engine/search_context.hpp"
#include "search/engine/warnings.hpp"
#include "search/engine/workspace.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of one collection in a listing.
constexpr std::size_t synonym_warnings_max = 10;
/// Each engine of a search has a copy of the filter.
constexpr std::size_t copied_filter_bytes_max = limits::collections_max * limits::search_query_bytes_max;

key_ranges all_or(const key_ranges* readable) {
  return readable ? *readable : key_ranges{{""}};
}

bool covers_prefix(const key_ranges& keys, const std::string& prefix) {
  return keys.covers(prefix, prefix_end(prefix));
}

bool has_weights(const std::vector<std::string>& fields) {
  return std::ranges::any_of(fields, [](const auto& f) { return read_weighted_field(f).weight != 1; });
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
  for (const auto& row : table.rows())
    if (const auto wrong = problem_with_collection(*row, request.mode != search_mode::text);
        wrong && is_searched(keys.with_prefix(row->settings.prefix))) {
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
    for (const auto& row : table.rows())
      if (has_points_in(row->settings, field) && !keys.with_prefix(row->settings.prefix).empty())
        return std::nullopt;
    return bad_search(part, "no searched collection has " + (field.empty() ? "a field" : quoted_key(field)) +
                                " in its setting geo");
  };
  if (request.near)
    if (auto wrong = check("near", request.near->field)) return wrong;
  return request.box ? check("box", request.box->field) : std::nullopt;
}

/// Returns whether it has left out any.
bool keep_readable_keys(std::vector<query_rule>& rules, const key_ranges& readable) {
  const auto is_hidden = [&](const std::string& key) { return !readable.contains(key); };
  std::size_t erased = 0;
  for (auto& rule : rules)
    erased += std::erase_if(rule.pin, is_hidden) + std::erase_if(rule.hide, is_hidden);
  std::erase_if(rules, [](const query_rule& rule) { return rule.pin.empty() && rule.hide.empty(); });
  return erased > 0;
}

} // namespace

std::optional<key_ranges> catalog::keys_of(const search_request& request, const key_ranges* readable) const {
  auto keys = all_or(readable);
  if (!request.collection.empty()) {
    const auto* named = table_.named(request.collection);
    if (named) keys = keys.with_prefix(named->settings.prefix);
    if (!named || keys.empty()) return std::nullopt;
  }
  return keys.with_prefix(request.prefix);
}

key_ranges catalog::without_hidden(const part& in, key_ranges keys) const {
  for (const auto& prefix : in.foreign)
    keys = keys.without_prefix(prefix);
  if (&in == &rest_ && rebuild_ && !rebuild_->built) keys = keys.without_prefix(rebuild_->at.prefix);
  return keys;
}

std::vector<catalog::selected> catalog::select(const key_ranges& keys) const {
  std::vector<selected> found;
  const auto consider = [&](const part& in) {
    if (!in.index || (!found.empty() && found.back().in == &in)) return;
    auto own = without_hidden(in, in.of ? keys.with_prefix(in.of->settings.prefix) : keys);
    if (in.index->has_any(own)) found.push_back({&in, std::move(own)});
  };
  consider(rest_);
  if (!settled_) {
    for (const auto& one : parts_)
      consider(one.second);
    return found;
  }
  for (const auto& range : keys.ranges()) {
    auto next = parts_.upper_bound(range.start);
    if (next != parts_.begin() && range.start.starts_with(std::prev(next)->first)) --next;
    for (; next != parts_.end() && (range.end.empty() || next->first < range.end); ++next)
      consider(next->second);
  }
  return found;
}

/// Leaves out the prefix and the readable keys where they exclude nothing of the part: that is much faster.
search_source catalog::source_of(const part& in, const search_request& request,
                                 const key_ranges* readable) const {
  search_source out{&*in.index, request, std::nullopt};
  auto& asked = out.request;
  if (asked.mode != search_mode::semantic && asks_for_all(asked)) asked.query = "*";
  if (const auto* named = table_.named(request.collection);
      named && named->settings.prefix.size() > asked.prefix.size())
    asked.prefix = named->settings.prefix;
  asked.collection.clear();
  asked.further.clear();
  const auto own_prefix = in.of ? in.of->settings.prefix : std::string{};
  if (own_prefix.starts_with(asked.prefix)) asked.prefix.clear();
  if (in.of && asked.fields.empty() && has_weights(in.of->settings.fields))
    asked.fields = in.of->settings.fields;
  auto visible = without_hidden(in, all_or(readable));
  if (!covers_prefix(visible, own_prefix)) out.readable = std::move(visible);
  return out;
}

std::vector<search_source> catalog::sources_of(const key_ranges& keys, const search_request& request,
                                               const key_ranges* readable) const {
  std::vector<search_source> sources;
  // Each engine gets only its own keys.
  std::optional<search_request> common;
  std::map<const part*, std::vector<std::string>> listed;
  if (request.keys)
    for (auto& key : std::exchange(*common.emplace(request).keys, {}))
      listed[&owner_of(key)].push_back(std::move(key));
  for (const auto& one : select(keys)) {
    sources.push_back(source_of(*one.in, common ? *common : request, readable));
    if (common) sources.back().request.keys = std::move(listed[one.in]);
  }
  return sources;
}

bool catalog::takes_query(const part& in, const search_request& request) const {
  if (in.index) return true;
  const auto& own = model_of(in.of.get(), model_);
  return !request.like &&
         (request.vector.empty() ? own.nodes_make_vectors() : own.dimension == request.vector.size());
}

const catalog::part& catalog::part_for(const search_request& request) const {
  const auto* named = table_.named(request.collection);
  const auto& found = part_around(named ? named->settings.prefix : request.prefix);
  return takes_query(found, request) ? found : rest_;
}

search_result catalog::unknown_collection(const search_request& request) {
  return bad_search("collection", "there is no collection " + quoted_key(request.collection));
}

search_result catalog::search(const search_request& request, const key_ranges* readable,
                              workspace* space) const {
  workspace own;
  if (request.matches_from) return matches(request, readable, space ? *space : own);
  if (request.include_vectors && !graph_ && !settings_.vectors)
    return bad_search("include_vectors", "it needs the vector index, which this node does not keep");
  if (request.like && request.vector.empty()) {
    auto vector = vector_like(*request.like, readable);
    if (!vector) return bad_search("like", vector.error().detail);
    auto with_vector = request;
    with_vector.vector = *std::move(vector);
    return search(with_vector, readable, space);
  }
  const auto is_indexed = [&](const std::string& key) {
    const auto& owner = owner_of(key).index;
    return owner && (!readable || readable->contains(key)) && owner->revision_of(key);
  };
  const auto* named = table_.named(request.collection);
  const bool lacks_vectors =
      request.mode != search_mode::text && !table_.embeds(named ? named->settings.prefix : request.prefix);
  // A list with stray blanks or quotes would look like one without hits.
  const auto with_warning = [&](search_result found) {
    if (const auto& listed = request.keys; listed && !listed->empty() && found.code == search_outcome::ok &&
                                           found.total == 0 && std::ranges::none_of(*listed, is_indexed))
      found.warnings.push_back("keys: none of them is in the index; the first is " +
                               quoted_key(listed->front()));
    if ((named || !request.prefix.empty()) && found.code == search_outcome::ok &&
        (found.total == 0 || lacks_vectors))
      warn_of_unsearched(found, request, table_, settings_.scope, keys_of(request, readable).value());
    return found;
  };
  if (is_plain(request) && !request.near && !request.box)
    return with_warning(rest_.index->search(request, readable, space));
  const auto keys = keys_of(request, readable);
  if (!keys) return unknown_collection(request);
  if (named)
    if (auto wrong = problem_with_collection(*named, request.mode == search_mode::semantic))
      return *std::move(wrong);
  if (auto wrong = problem_with_places(request, table_, *keys)) return *std::move(wrong);
  auto choice = model_for(request, readable);
  if (choice.refusal) return *std::move(choice.refusal);
  if (const auto bytes = request.filter.size();
      bytes > limits::search_query_bytes_max && bytes * select(*keys).size() > copied_filter_bytes_max)
    return bad_search("filter", "it is too long for so many collections; name a collection or a prefix");
  auto sources = sources_of(*keys, request, readable);
  // A search that can find nothing may still be wrong.
  if (sources.empty()) {
    const key_ranges none;
    const auto has_model = [&](const auto& one) {
      return &model_of(one.second.of.get(), model_) == choice.model;
    };
    const auto& chosen = choice.model == &model_ ? rest_ : std::ranges::find_if(parts_, has_model)->second;
    return with_warning(chosen.index ? chosen.index->search(request, &none, space)
                                     : merged_counts{request}.sum());
  }
  if (table_.has_models() && request.mode != search_mode::text)
    hide_other_vectors(sources, *choice.model, model_);
  const auto& first = sources.front();
  auto found = sources.size() > 1 ? merged_search(request, sources, space ? *space : own)
                                  : first.index->search(first.request, or_null(first.readable), space);
  // The caller has not named the fields of a collection, so it is not warned of them.
  if (request.fields.empty())
    std::erase_if(found.warnings, [](const std::string& warning) { return warning.starts_with("fields: "); });
  if (!choice.warning.empty() && found.code == search_outcome::ok)
    found.warnings.push_back(std::move(choice.warning));
  return with_warning(std::move(found));
}

std::vector<mistyped_word> catalog::mistyped_words(const search_request& request, const key_ranges* readable,
                                                   workspace* space) const {
  if (is_plain(request)) return rest_.index->mistyped_words(request, readable, space);
  std::optional<std::vector<mistyped_word>> everywhere;
  for (const auto& one : select(keys_of(request, readable).value_or(key_ranges{}))) {
    if (space && request.keys) space->pacing().spend(50 * request.keys->size());
    const auto source = source_of(*one.in, request, readable);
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

void catalog::add_highlights(const search_request& request, search_hit& hit, std::size_t& bytes_left,
                             const key_ranges* readable, workspace* space) const {
  if (is_plain(request)) return rest_.index->add_highlights(request, hit, bytes_left, readable, space);
  const auto& owner = owner_of(hit.key);
  if (!owner.index || browses(request)) return;
  const auto source = source_of(owner, request, readable);
  workspace own;
  std::vector<search_source> all;
  known_elsewhere known;
  const known_elsewhere elsewhere = [&](std::uint32_t begin) {
    if (!known) {
      all = sources_of(keys_of(request, readable).value_or(key_ranges{}), request, readable);
      known = known_in(all, space ? *space : own);
    }
    return known(begin);
  };
  const bool is_merged =
      request.collection.empty() && (!owner.of || !request.prefix.starts_with(owner.of->settings.prefix));
  owner.index->add_highlights(source.request, hit, bytes_left, or_null(source.readable), space,
                              is_merged ? &elsewhere : nullptr);
}

bool catalog::lacks_values_for(const search_request& request, const key_ranges& readable) const {
  if (settled_) return false;
  const auto keys = keys_of(request, &readable);
  if (request.matches_from) return keys && !is_settled_for(*keys);
  // Without text search, the first rule or boost of a collection needs a new index.
  const auto lacks_ranking = [&](const collection_table::row& wanted) {
    const auto& own = wanted->settings;
    const auto& had = part_around(own.prefix).index;
    return own.embeds() && !(own.rules.empty() && own.boosts.empty()) && had && !had->indexes().text &&
           !keys->with_prefix(own.prefix).empty();
  };
  if (keys && !has_text() && std::ranges::any_of(table_.rows(), lacks_ranking)) return true;
  const auto lacks_points = [&](const collection_table::row& wanted) {
    const auto& own = wanted->settings;
    const auto& had = part_around(own.prefix).of;
    return own.index && !own.geo.empty() && !keys->with_prefix(own.prefix).empty() &&
           !(had && std::ranges::is_permutation(had->settings.geo, own.geo));
  };
  if (keys && (request.near || request.box) && std::ranges::any_of(table_.rows(), lacks_points)) return true;
  return keys && std::ranges::any_of(parts_, [&](const auto& one) {
           const auto& had = one.second.of->settings;
           if (had.index && (had.embed || !request.wait_vectors)) return false;
           return !(is_wanted(one.first) && is_built(*table_.of_key(one.first))) &&
                  !keys->with_prefix(one.first).empty();
         });
}

void catalog::add_contents(const selected& one, collection_status& into) {
  const bool whole = covers_prefix(one.keys, one.in->of ? one.in->of->settings.prefix : "");
  const auto size = whole ? one.in->index->size() : one.in->index->size_of(one.keys);
  into.documents += size.documents;
  into.vectors += size.vector_documents;
  if (!into.filter_fields || !one.in->index->indexes().text) return;
  workspace space;
  const search_request nothing;
  const auto& indexes = one.in->index->indexes();
  const search_context context{indexes, nothing, whole ? nullptr : &one.keys, space};
  into.filter_fields->merge(context.known().list(listed_fields_max - into.filter_fields->size()));
}

collection_status catalog::status_of(const collection& wanted, const key_ranges& readable,
                                     bool fields) const {
  const auto& prefix = wanted.settings.prefix;
  collection_status out{wanted.name, wanted.settings};
  out.ready = is_built(wanted);
  if (wanted.settings.model) out.model = model_id{wanted.embedded_since.value};
  if (fields) out.filter_fields.emplace();
  for (const auto& one : select(readable.with_prefix(prefix)))
    add_contents(one, out);
  const bool is_filled = rebuild_ && rebuild_->built && rebuild_->at.prefix == prefix;
  const auto* newest = is_filled ? &*rebuild_->built : out.ready ? &parts_.at(prefix) : nullptr;
  if (!newest || !newest->index) return out;
  for (const auto& problem : newest->index->synonym_problems())
    if (out.warnings.size() < synonym_warnings_max)
      out.warnings.push_back("synonyms: rule " + std::to_string(problem.line) +
                             " is not used: " + problem.detail);
  if (out.ready)
    for (auto& warning :
         setting_warnings(newest->index->indexes(), covers_prefix(readable, prefix) ? nullptr : &readable))
      out.warnings.push_back(std::move(warning));
  if (!covers_prefix(readable, prefix)) return out;
  const auto size = newest->index->size();
  out.built = is_filled ? size.documents : 0;
  out.memory_bytes = size.text_bytes + size.vector_bytes;
  return out;
}

collection_listing catalog::list(const collections_request& asked, const key_ranges& readable,
                                 bool sees_all) const {
  collection_listing out;
  for (const auto& row : table_.rows()) {
    if ((!asked.name.empty() && asked.name != row->name) ||
        (!sees_all && readable.with_prefix(row->settings.prefix).empty()))
      continue;
    auto& status = out.collections.emplace_back(status_of(*row, readable, asked.filter_fields));
    // Somebody who writes these settings back has to know.
    if (keep_readable_keys(status.settings.rules, readable) && sees_all)
      status.warnings.emplace_back("rules: the keys that you may not read are not shown");
  }
  std::ranges::sort(out.collections, {}, &collection_status::name);
  if (asked.filter_fields && asked.name.empty()) {
    out.other_keys.emplace().filter_fields.emplace();
    add_contents({&rest_, without_hidden(rest_, readable)}, *out.other_keys);
  }
  return out;
}

} // namespace troupe::search
