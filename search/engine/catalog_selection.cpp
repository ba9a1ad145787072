#include "search/engine/catalog_selection.hpp"

#include "base/assert.hpp"
#include "command/check_search.hpp"
#include "search/engine/model_choice.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

key_ranges all_or(const key_ranges* readable) {
  return readable ? *readable : key_ranges{{""}};
}

bool has_weights(const std::vector<std::string>& fields) {
  return std::ranges::any_of(fields, [](const auto& f) { return read_weighted_field(f).weight != 1; });
}

} // namespace

std::optional<key_ranges> keys_of(const catalog& from, const search_request& request,
                                  const key_ranges* readable) {
  auto keys = all_or(readable);
  if (!request.collection.empty()) {
    const auto* named = from.table().named(request.collection);
    if (named) keys = keys.with_prefix(named->settings.prefix);
    if (!named || keys.empty()) return std::nullopt;
  }
  return keys.with_prefix(request.prefix);
}

key_ranges without_hidden(const catalog& from, const catalog_part& in, key_ranges keys) {
  for (const auto& prefix : in.foreign)
    keys = keys.without_prefix(prefix);
  if (&in == &from.rest() && from.running_rebuild() && !from.running_rebuild()->built)
    keys = keys.without_prefix(from.running_rebuild()->at.prefix);
  return keys;
}

key_ranges keys_read_by(const catalog& from, const search_request& request, const key_ranges& readable) {
  auto keys = keys_of(from, request, &readable).value_or(key_ranges{});
  if (keys.all()) return keys;
  auto ranges = keys.ranges();
  if (request.like) ranges.push_back({*request.like, *request.like + '\0'});
  const auto parts = from.parts_with(keys);
  if (const auto& synonyms = from.settings().scope.synonyms_key;
      !synonyms.empty() && !parts.empty() && parts.front() == &from.rest())
    ranges.push_back({synonyms, synonyms + '\0'});
  return key_ranges::union_of(std::move(ranges));
}

part_set parts_read_by(const catalog& from, const search_request& request, const key_ranges& readable) {
  // The hits of a later page may be in any part.
  if (from.parts().empty() || !request.cursor.empty()) return part_set::all();
  const auto keys = keys_of(from, request, &readable).value_or(key_ranges{});
  if (keys.all()) return part_set::all();
  part_set read;
  for (const auto* one : from.parts_with(keys))
    read.add(one->name());
  // A search that can find nothing is still checked, by an engine that has its model.
  if (!from.has_lent(read) && select_parts(from, keys).empty()) {
    if (from.table().has_models() && request.mode != search_mode::text) return part_set::all();
    read.add(from.rest().name());
  }
  if (request.like) read.add(from.owner_of(*request.like).name());
  if (request.keys)
    for (const auto& key : *request.keys)
      read.add(from.owner_of(key).name());
  return read;
}

bool are_steady(const catalog& from, const part_set& parts, const collection_table& next) {
  // A new collection takes its keys from rest(), and a search that names an unknown one reads that part.
  if (parts.contains(from.rest().name())) return false;
  const auto& rebuild = from.running_rebuild();
  return std::ranges::all_of(parts.names(), [&](const std::string& prefix) {
    const auto& one = from.part_around(prefix);
    return one.of && next.of_key(prefix) == one.of.get() && one.foreign.empty() && from.is_built(*one.of) &&
           !(rebuild && rebuild->at.prefix == prefix);
  });
}

std::vector<selected_part> select_parts(const catalog& from, const key_ranges& keys) {
  std::vector<selected_part> found;
  for (const auto* in : from.parts_with(keys)) {
    TROUPE_ASSERT(!in->is_lent, "another thread is changing this part");
    if (!in->index) continue;
    auto own = without_hidden(from, *in, in->of ? keys.with_prefix(in->name()) : keys);
    if (in->index->has_any(own)) found.push_back({in, std::move(own)});
  }
  return found;
}

std::vector<const catalog_part*> searched_parts(const catalog& from, const search_request& request,
                                                const key_ranges& keys) {
  std::vector<const catalog_part*> found;
  if (request.token_filter.empty()) {
    for (const auto& one : select_parts(from, keys))
      found.push_back(one.in);
    return found;
  }
  for (const auto* in : from.parts_with(keys))
    if (in->index) found.push_back(in);
  return found;
}

search_source source_of(const catalog& from, const catalog_part& in, const search_request& request,
                        const key_ranges* readable) {
  search_source out{&*in.index, request, std::nullopt};
  auto& asked = out.request;
  if (asked.mode != search_mode::semantic && asks_for_all(asked)) asked.query = "*";
  if (const auto* named = from.table().named(request.collection);
      named && named->settings.prefix.size() > asked.prefix.size())
    asked.prefix = named->settings.prefix;
  asked.collection.clear();
  asked.further.clear();
  const auto own_prefix = in.of ? in.of->settings.prefix : std::string{};
  if (own_prefix.starts_with(asked.prefix)) asked.prefix.clear();
  if (in.of && asked.fields.empty() && has_weights(in.of->settings.fields))
    asked.fields = in.of->settings.fields;
  auto visible = without_hidden(from, in, all_or(readable));
  if (!covers_prefix(visible, own_prefix)) out.readable = std::move(visible);
  return out;
}

std::vector<search_source> sources_of(const catalog& from, const key_ranges& keys,
                                      const search_request& request, const key_ranges* readable) {
  std::vector<search_source> sources;
  // Each engine gets only its own keys.
  std::optional<search_request> common;
  std::map<const catalog_part*, std::vector<std::string>> listed;
  if (request.keys)
    for (auto& key : std::exchange(*common.emplace(request).keys, {}))
      listed[&from.owner_of(key)].push_back(std::move(key));
  for (const auto& one : select_parts(from, keys)) {
    sources.push_back(source_of(from, *one.in, common ? *common : request, readable));
    if (common) sources.back().request.keys = std::move(listed[one.in]);
  }
  return sources;
}

bool takes_query(const catalog& from, const catalog_part& in, const search_request& request) {
  if (in.index) return true;
  const auto& own = model_of(in.of.get(), from.cluster_model());
  return !request.like &&
         (request.vector.empty() ? own.nodes_make_vectors() : own.dimension == request.vector.size());
}

const catalog_part& part_for(const catalog& from, const search_request& request) {
  const auto* named = from.table().named(request.collection);
  const auto& found = from.part_around(named ? named->settings.prefix : request.prefix);
  return takes_query(from, found, request) ? found : from.rest();
}

search_result unknown_collection(const search_request& request) {
  return bad_search("collection", "there is no collection " + quoted_key(request.collection));
}

} // namespace troupe::search
