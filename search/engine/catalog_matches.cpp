// Lists the values that a change by filter concerns. It refuses wherever the index or the filter is in doubt.

#include "base/ascii.hpp"
#include "command/query.hpp"
#include "search/documents/partial_field.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/warnings.hpp"
#include "search/words/query_parser.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of the keys and values that one page checks. It also bounds what a patch of that page reads.
constexpr std::size_t checked_bytes_max = std::size_t{512} << 10;

bool has_condition(const query_node& n) {
  using enum query_node::type;
  if (n.tag == all_of || n.tag == any_of) return std::ranges::any_of(n.children, has_condition);
  return n.tag != everything && n.tag != nothing;
}

/// Such a word also finds others with the same beginning. The cut may leave out most of a character.
bool may_have_cut_word(const query_node& n) {
  using enum query_node::type;
  const auto is_long = [](const std::string& term) { return term.size() + 4 > term_bytes_max; };
  if (n.tag == word || n.tag == phrase || n.tag == prefix || n.tag == fuzzy)
    return is_long(n.text) || std::ranges::any_of(n.terms, is_long);
  return std::ranges::any_of(n.children, may_have_cut_word);
}

search_result refusal_for_warning(std::string_view warning) {
  if (constexpr std::string_view part = "filter: "; warning.starts_with(part))
    warning.remove_prefix(part.size());
  return bad_search("filter", "a change by filter allows no warning: " + std::string{warning});
}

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

/// The index proposes, and each value decides alone: among others, `connecti*` also finds "connected".
search_result checked_matches(const search_context& c, const query_node& filter,
                              const key_ranges::range& keys) {
  const auto proposed = c.index.text->slots_matching(c.matching(filter));
  // Borrows the analyzer of this thread.
  auto alone = text_index::make(*c.index.settings.text, {std::shared_ptr<void>{}, &c.words()}).value();
  search_result out;
  std::size_t bytes = 0;
  c.index.docs.each_from(keys.start, [&](doc_id d) {
    c.pacing.spend(30);
    const auto stored = c.index.docs.at(d);
    if (!keys.end.empty() && stored.key >= keys.end) return false;
    if (!proposed.contains(c.slot_of(d))) return true;
    if (out.hits.size() == c.request.limit || bytes >= checked_bytes_max) {
      out.cursor = stored.key;
      return false;
    }
    bytes += stored.key.size() + stored.value.size();
    c.pacing.spend(2'000 + 30 * stored.value.size());
    alone.put(0, c.index.content_of(c.index.document_of(d)));
    if (!alone.matches_at_least({.query = &filter}, 1)) return true;
    auto& hit = out.hits.emplace_back();
    hit.key = stored.key;
    hit.mod_revision = stored.mod_revision;
    hit.type = stored.type;
    if (c.request.values) hit.value = stored.value;
    return true;
  });
  return out;
}

/// Not by prepare(), which applies rules, and lets the meaning of `name is null` depend on the values left.
search_result matches_in(const search_context& c, const key_ranges::range& keys) {
  auto read = parse_whole_filter(c.request.filter, c.words(), c.request.now_ms);
  if (const auto* wrong = std::get_if<query_problem>(&read))
    return bad_search("filter", wrong->detail, wrong->begin, wrong->end);
  search_plan plan{c, {}, {}, {}, {}};
  plan.query.tree.emplace();
  const auto& filter = plan.filter.tree.emplace(std::get<query_node>(std::move(read)));
  if (!has_condition(filter) && ascii::trimmed(c.request.filter) != "*")
    return bad_search("filter", "it has no condition; * stands for all values");
  if (may_have_cut_word(filter))
    return bad_search("filter", "words are compared by their first " + std::to_string(term_bytes_max) +
                                    " bytes only; compare the whole string, as in name=\"text\"");
  // The settings may have changed since the first page.
  if (const auto warnings = collection_warnings(plan, false); !warnings.empty())
    return refusal_for_warning(warnings.front());
  return checked_matches(c, filter, keys);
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
  if (request.matches_from->empty()) {
    auto plain = request;
    plain.matches_from.reset();
    plain.limit = 1;
    auto found = search(plain, readable, &space);
    if (found.code != search_outcome::ok) return found;
    if (!found.warnings.empty()) return refusal_for_warning(found.warnings.front());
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
  auto out = matches_in({source.index->indexes(), request, or_null(source.readable), space}, rest);
  if (goes_on && out.cursor.empty()) out.cursor = border;
  out.now_ms = request.now_ms;
  return out;
}

} // namespace troupe::search
