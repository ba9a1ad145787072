// Lists the values that a change by filter concerns. It refuses wherever the index or the filter is in doubt.

#include "command/query.hpp"
#include "search/documents/partial_field.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/change_check.hpp"
#include "search/engine/change_matches.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// The least of these keys whose value is only partly indexed.
std::optional<std::string_view> first_partial(const search_context& c, const key_ranges& keys) {
  query_node marked;
  marked.tag = query_node::type::has_field;
  marked.field = partial_field;
  std::optional<std::string_view> first;
  if (!c.known().contains(partial_field)) return first;
  c.index.text->matches(c.matching(marked)).each([&](doc_id d) {
    c.pacing.spend(50);
    if (const auto key = c.index.docs.at(d).key; keys.contains(key))
      first = std::min(key, first.value_or(key));
  });
  return first;
}

} // namespace

bool catalog::is_settled_for(const key_ranges& keys) const {
  const auto is_unbuilt = [&](const collection_table::row& wanted) {
    return !keys.with_prefix(wanted->settings.prefix).empty() && !is_built(*wanted);
  };
  const auto is_removed = [&](const auto& one) {
    return !keys.with_prefix(one.first).empty() && !is_wanted(one.first);
  };
  return settled_ ||
         (std::ranges::none_of(table_.rows(), is_unbuilt) && std::ranges::none_of(parts_, is_removed));
}

std::string catalog::gap_in(const key_ranges::range& keys, workspace& space) const {
  const auto& scope = settings_.scope;
  if (!has_text() || !scope.text_values || !scope.json_values)
    return "its [search] settings leave out a type of values";
  if (!scope.prefixes.empty() && !key_ranges{scope.prefixes}.covers(keys.start, keys.end))
    return "its [search] settings leave out some of these keys";
  const auto all = key_ranges::union_of({keys});
  for (const auto& row : table_.rows())
    if (!row->settings.index && !all.with_prefix(row->settings.prefix).empty())
      return "the collection " + row->name + " is not indexed";
  if (const auto key = left_out_.lower_bound(keys.start); key != left_out_.end() && all.contains(*key))
    return quoted_key(*key) +
           (is_synonyms(*key) ? " has the synonyms" : " is larger than [search] value_bytes");
  const search_request nothing;
  for (const auto& one : select(all))
    if (const auto key = first_partial({one.in->index->indexes(), nothing, nullptr, space}, one.keys))
      return quoted_key(*key) + " is beyond the limits of the index, or is malformed";
  return {};
}

search_result catalog::matches(const search_request& request, const key_ranges* readable,
                               workspace& space) const {
  const auto* scope = request.prefix.empty() && !request.collection.empty() ? "collection" : "prefix";
  if (request.prefix.empty() && request.collection.empty())
    return bad_search(scope, "a change by filter needs a collection, or a prefix that is not empty");
  if (request.paged || request.mode != search_mode::text || request.query != "*")
    return bad_search("q", "the matches of a filter are listed by a text search for *, without a cursor");
  const auto keys = keys_of(request, readable);
  if (!keys) return bad_search("collection", "there is no collection " + quoted_key(request.collection));
  if (keys->ranges().size() != 1)
    return bad_search(scope, "these keys are not in the collection, or not readable");
  if (!is_settled_for(*keys)) return failed_search(search_outcome::not_yet, "the index is being rebuilt");
  auto rest = keys->ranges().front();
  rest.start = std::max(rest.start, *request.matches_from);
  if (!keys->contains(rest.start)) return bad_search("cursor", "it is beyond these keys");
  if (const auto gap = gap_in(rest, space); !gap.empty())
    return bad_search(scope, "this node does not index all of it: " + gap);
  // Only at the beginning: the change itself may remove the last value that has a field.
  search_result checked;
  if (request.matches_from->empty()) {
    change_check check{request, space};
    for (const auto& one : select(*keys))
      check.add(one.in->index->indexes(), or_null(source_of(*one.in, request, readable).readable), one.keys);
    checked = check.verdict();
    if (checked.code != search_outcome::ok) return checked;
  }
  // A page ends where the keys of another engine begin.
  const auto& owner = part_around(rest.start);
  const auto next = parts_.upper_bound(rest.start);
  const auto border = owner.of               ? prefix_end(owner.of->settings.prefix)
                      : next != parts_.end() ? next->first
                                             : "";
  const bool goes_on = !border.empty() && keys->contains(border);
  if (goes_on) rest.end = border;
  const auto source = source_of(owner, request, readable);
  const auto plan = plan_change({source.index->indexes(), request, or_null(source.readable), space});
  if (!plan) return plan.error();
  auto out = page_of_matches(*plan, rest);
  out.warnings.insert(out.warnings.begin(), checked.warnings.begin(), checked.warnings.end());
  if (goes_on && out.cursor.empty()) out.cursor = border;
  out.now_ms = request.now_ms;
  return out;
}

} // namespace troupe::search
