#include "search/engine/catalog_matches.hpp"

#include "command/query.hpp"
#include "search/engine/catalog_selection.hpp"
#include "search/engine/change_check.hpp"
#include "search/engine/change_matches.hpp"
#include "search/engine/unsearched_fields.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Returns why the index cannot tell which of these values pass a filter, or nothing if it can.
std::string gap_in(const catalog& from, const key_ranges::range& keys) {
  const auto& scope = from.settings().scope;
  if (!from.has_text() || !scope.text_values || !scope.json_values)
    return "its [search] settings leave out a type of values";
  if (!scope.prefixes.empty() && !key_ranges{scope.prefixes}.covers(keys.start, keys.end))
    return "its [search] settings leave out some of these keys";
  const auto all = key_ranges::union_of({keys});
  for (const auto* one : from.table().overlapping(all))
    if (!one->settings.index) return "the collection " + one->name + " is not indexed";
  std::optional<std::string_view> left_out;
  for (const auto* one : from.parts_with(all))
    if (const auto key = one->left_out.lower_bound(keys.start);
        key != one->left_out.end() && all.contains(*key))
      left_out = std::min<std::string_view>(*key, left_out.value_or(*key));
  if (left_out)
    return quoted_key(*left_out) +
           (from.is_synonyms(*left_out) ? " has the synonyms" : " is larger than [search] value_bytes");
  return {};
}

} // namespace

bool is_settled_for(const catalog& from, const key_ranges& keys) {
  const auto is_unbuilt = [&](const collection* wanted) { return !from.is_built(*wanted); };
  const auto is_removed = [&](const auto& one) {
    return !keys.with_prefix(one.first).empty() && !from.is_wanted(one.first);
  };
  return from.settled() || (std::ranges::none_of(from.table().overlapping(keys), is_unbuilt) &&
                            std::ranges::none_of(from.parts(), is_removed));
}

search_result list_matches(const catalog& from, const search_request& request, const key_ranges* readable,
                           workspace& space) {
  const auto* scope = request.prefix.empty() && !request.collection.empty() ? "collection" : "prefix";
  if (request.prefix.empty() && request.collection.empty())
    return bad_search(scope, "a change by filter needs a collection, or a prefix that is not empty");
  if (request.paged || request.mode != search_mode::text || request.query != "*")
    return bad_search("q", "the matches of a filter are listed by a text search for *, without a cursor");
  const auto keys = keys_of(from, request, readable);
  if (!keys) return bad_search("collection", "there is no collection " + quoted_key(request.collection));
  if (keys->ranges().size() != 1)
    return bad_search(scope, "these keys are not in the collection, or not readable");
  if (!is_settled_for(from, *keys))
    return failed_search(search_outcome::not_yet, "the index is being rebuilt");
  auto rest = keys->ranges().front();
  rest.start = std::max(rest.start, *request.matches_from);
  if (!keys->contains(rest.start)) return bad_search("cursor", "it is beyond these keys");
  if (const auto gap = gap_in(from, rest); !gap.empty())
    return bad_search(scope, "this node does not index all of it: " + gap);
  // Only at the beginning: the change itself may remove the last value that has a field.
  search_result checked;
  if (request.matches_from->empty()) {
    change_check check{request, space};
    for (const auto& one : select_parts(from, *keys))
      check.add(one.in->index->indexes(), or_null(source_of(from, *one.in, request, readable).readable),
                one.keys);
    checked = check.verdict();
    checked.now_ms = request.now_ms;
    if (checked.code != search_outcome::ok || !check.has_matches()) return checked;
  }
  // A page ends where the keys of another engine begin.
  const auto& owner = from.part_around(rest.start);
  const auto next = from.parts().upper_bound(rest.start);
  const auto border = owner.of                     ? prefix_end(owner.of->settings.prefix)
                      : next != from.parts().end() ? next->first
                                                   : "";
  const bool goes_on = !border.empty() && keys->contains(border);
  if (goes_on) rest.end = border;
  const auto source = source_of(from, owner, request, readable);
  const auto plan = plan_change({source.index->indexes(), request, or_null(source.readable), space});
  if (!plan) return plan.error();
  if (auto wrong = unsearched_exclusion_in(*plan)) return *std::move(wrong);
  auto out = page_of_matches(*plan, rest);
  out.warnings = std::move(checked.warnings);
  if (goes_on && out.cursor.empty()) out.cursor = border;
  out.now_ms = request.now_ms;
  return out;
}

} // namespace troupe::search
