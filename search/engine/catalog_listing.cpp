#include "search/engine/catalog_listing.hpp"

#include "search/engine/catalog_selection.hpp"
#include "search/engine/search_context.hpp"
#include "search/engine/warnings.hpp"
#include "search/engine/workspace.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of one collection in a listing.
constexpr std::size_t synonym_warnings_max = 10;

/// Returns whether it has left out any.
bool keep_readable_keys(std::vector<query_rule>& rules, const key_ranges& readable) {
  const auto is_hidden = [&](const std::string& key) { return !readable.contains(key); };
  std::size_t erased = 0;
  for (auto& rule : rules)
    erased += std::erase_if(rule.pin, is_hidden) + std::erase_if(rule.hide, is_hidden);
  std::erase_if(rules, [](const query_rule& rule) { return rule.pin.empty() && rule.hide.empty(); });
  return erased > 0;
}

void add_contents(const selected_part& one, const std::string& token_filter, collection_status& into) {
  const bool whole = covers_prefix(one.keys, one.in->of ? one.in->of->settings.prefix : "");
  if (token_filter.empty()) {
    const auto size = whole ? one.in->index->size() : one.in->index->size_of(one.keys);
    into.documents += size.documents;
    into.vectors += size.vector_documents;
  }
  const auto& indexes = one.in->index->indexes();
  if (!indexes.text || (!into.filter_fields && token_filter.empty())) return;
  workspace space;
  search_request bare;
  bare.token_filter = token_filter;
  const search_context context{indexes, bare, whole ? nullptr : &one.keys, space};
  if (!token_filter.empty()) {
    into.documents += context.view()->documents();
    if (indexes.vectors)
      into.vectors += indexes.vectors->contained().among(context.view()->visible_documents()).size();
  }
  if (into.filter_fields)
    into.filter_fields->merge(context.known().list(listed_fields_max - into.filter_fields->size()));
}

collection_status status_of(const catalog& from, const collection& wanted, const key_ranges& readable,
                            const collections_request& asked) {
  const auto& prefix = wanted.settings.prefix;
  collection_status out{wanted.name, wanted.settings};
  out.ready = from.is_built(wanted);
  if (wanted.settings.model) out.model = model_id{wanted.embedded_since.value};
  if (asked.filter_fields) out.filter_fields.emplace();
  for (const auto& one : select_parts(from, readable.with_prefix(prefix)))
    add_contents(one, asked.token_filter, out);
  const bool is_filled =
      from.running_rebuild() && from.running_rebuild()->built && from.running_rebuild()->at.prefix == prefix;
  const auto* newest = is_filled   ? &*from.running_rebuild()->built
                       : out.ready ? &from.parts().at(prefix)
                                   : nullptr;
  if (!newest || !newest->index) return out;
  for (const auto& problem : newest->index->synonym_problems())
    if (out.warnings.size() < synonym_warnings_max)
      out.warnings.push_back("synonyms: rule " + std::to_string(problem.line) +
                             " is not used: " + problem.detail);
  if (!asked.token_filter.empty()) return out;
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

/// `is_whole`: the caller may read all its keys, so they were not counted one by one.
std::size_t work_of(const collection_status& listed, bool is_whole) {
  constexpr std::size_t of_collection = 5'000;
  constexpr std::size_t of_fields = 100'000;
  return of_collection + (listed.filter_fields ? of_fields : 0) + 4 * charge_of(listed.settings) +
         (is_whole ? 0 : 25 * listed.documents);
}

} // namespace

part_set parts_listed_by(const catalog& from, const collections_request& asked) {
  if (asked.name.empty()) return part_set::all();
  const auto* named = from.table().named(asked.name);
  // Some part has to be named, or the collections could change meanwhile.
  return named != nullptr ? from.parts_changed_by(named->settings.prefix) : part_set{from.rest().name()};
}

collection_listing list_collections(const catalog& from, const collections_request& asked,
                                    const key_ranges& readable, bool sees_all, pace pacing) {
  collection_listing out;
  for (const auto& row : from.table().rows()) {
    if ((!asked.name.empty() && asked.name != row->name) ||
        (!sees_all && readable.with_prefix(row->settings.prefix).empty()))
      continue;
    auto& status = out.collections.emplace_back(status_of(from, *row, readable, asked));
    pacing.spend(
        work_of(status, asked.token_filter.empty() && covers_prefix(readable, row->settings.prefix)));
    // Somebody who writes these settings back has to know.
    if (!keep_readable_keys(status.settings.rules, asked.token_filter.empty() ? readable : key_ranges{}))
      status.tag = tag_of(row->settings, asked.level);
    else if (sees_all)
      status.warnings.emplace_back("rules: the keys that you may not read are not shown");
  }
  std::ranges::sort(out.collections, {}, &collection_status::name);
  if (asked.filter_fields && asked.name.empty()) {
    out.other_keys.emplace().filter_fields.emplace();
    add_contents({&from.rest(), without_hidden(from, from.rest(), readable)}, asked.token_filter,
                 *out.other_keys);
  }
  return out;
}

} // namespace troupe::search
