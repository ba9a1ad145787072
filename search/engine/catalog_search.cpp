// Which engines a search concerns, and what each of them is asked.

#include "command/check_search.hpp"
#include "command/query.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/workspace.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of one collection in a listing.
constexpr std::size_t synonym_warnings_max = 10;

key_ranges all_or(const key_ranges* readable) {
  return readable ? *readable : key_ranges{{""}};
}

bool covers_prefix(const key_ranges& keys, const std::string& prefix) {
  return keys.covers(prefix, prefix_end(prefix));
}

bool has_weights(const std::vector<std::string>& fields) {
  return std::ranges::any_of(fields, [](const auto& f) { return read_weighted_field(f).weight != 1; });
}

std::optional<search_result> problem_with_collection(const search_request& request, const collection& named) {
  if (!named.settings.index)
    return bad_search("collection", "the collection " + named.name + " is not indexed");
  if (request.mode == search_mode::semantic && !named.settings.embed)
    return bad_search("mode", "the collection " + named.name + " has no vectors");
  return std::nullopt;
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
merged_search::source catalog::source_of(const part& in, const search_request& request,
                                         const key_ranges* readable) const {
  merged_search::source out{&*in.index, request, std::nullopt};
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

search_result catalog::search(const search_request& request, const key_ranges* readable,
                              workspace* space) const {
  if (is_plain(request)) return rest_.index->search(request, readable, space);
  const auto keys = keys_of(request, readable);
  if (!keys) return bad_search("collection", "there is no collection " + quoted_key(request.collection));
  if (const auto* named = table_.named(request.collection))
    if (auto wrong = problem_with_collection(request, *named)) return *std::move(wrong);
  std::vector<merged_search::source> sources;
  for (const auto& one : select(*keys))
    sources.push_back(source_of(*one.in, request, readable));
  // A search that can find nothing may still be wrong.
  if (sources.empty()) {
    const key_ranges none;
    return rest_.index->search(request, &none, space);
  }
  const auto& first = sources.front();
  workspace own;
  auto found = sources.size() > 1 ? merged_search::run(request, sources, space ? *space : own)
                                  : first.index->search(first.request, first.readable_keys(), space);
  // The caller has not named the fields of a collection, so it is not warned of them.
  if (request.fields.empty())
    std::erase_if(found.warnings, [](const std::string& warning) { return warning.starts_with("fields: "); });
  return found;
}

std::vector<mistyped_word> catalog::mistyped_words(const search_request& request, const key_ranges* readable,
                                                   workspace* space) const {
  if (is_plain(request)) return rest_.index->mistyped_words(request, readable, space);
  std::optional<std::vector<mistyped_word>> everywhere;
  for (const auto& one : select(keys_of(request, readable).value_or(key_ranges{}))) {
    const auto source = source_of(*one.in, request, readable);
    auto here = source.index->mistyped_words(source.request, source.readable_keys(), space);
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
  if (!owner.index || asks_for_all(request)) return;
  const auto source = source_of(owner, request, readable);
  owner.index->add_highlights(source.request, hit, bytes_left, source.readable_keys(), space);
}

bool catalog::lacks_values_for(const search_request& request, const key_ranges& readable) const {
  if (settled_) return false;
  const auto keys = keys_of(request, &readable);
  return keys && std::ranges::any_of(parts_, [&](const auto& one) {
           const auto& had = one.second.of->settings;
           if (had.index && (had.embed || !request.wait_vectors)) return false;
           return !(is_wanted(one.first) && is_built(*table_.of_key(one.first))) &&
                  !keys->with_prefix(one.first).empty();
         });
}

collection_status catalog::status_of(const collection& wanted, const key_ranges& readable) const {
  const auto& prefix = wanted.settings.prefix;
  collection_status out{wanted.name, wanted.settings};
  out.ready = is_built(wanted);
  for (const auto& one : select(readable.with_prefix(prefix))) {
    const bool whole = one.in->of && covers_prefix(one.keys, one.in->of->settings.prefix);
    const auto size = whole ? one.in->index->size() : one.in->index->size_of(one.keys);
    out.documents += size.documents;
    out.vectors += size.vector_documents;
  }
  const bool is_filled = rebuild_ && rebuild_->built && rebuild_->at.prefix == prefix;
  const auto* newest = is_filled ? &*rebuild_->built : out.ready ? &parts_.at(prefix) : nullptr;
  if (!newest || !newest->index) return out;
  for (const auto& problem : newest->index->synonym_problems())
    if (out.warnings.size() < synonym_warnings_max)
      out.warnings.push_back("synonyms: rule " + std::to_string(problem.line) +
                             " is not used: " + problem.detail);
  if (!covers_prefix(readable, prefix)) return out;
  const auto size = newest->index->size();
  out.built = is_filled ? size.documents : 0;
  out.memory_bytes = size.text_bytes + size.vector_bytes;
  return out;
}

collection_listing catalog::list(const collections_request& asked, const key_ranges& readable,
                                 bool sees_all) const {
  collection_listing out;
  for (const auto& row : table_.rows())
    if ((asked.name.empty() || asked.name == row->name) &&
        (sees_all || !readable.with_prefix(row->settings.prefix).empty()))
      out.collections.push_back(status_of(*row, readable));
  std::ranges::sort(out.collections, {}, &collection_status::name);
  return out;
}

} // namespace troupe::search
