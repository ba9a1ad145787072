#include "search/engine/unsearched_fields.hpp"

#include "command/facet_text.hpp"
#include "search/engine/chosen_fields.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Returns the collection for which words in this field are to be refused, or null.
using field_judge = std::function<const collection*(const std::string& field, bool is_excluded)>;

std::optional<query_problem> first_unsearched(const query_node& n, const field_judge& judge,
                                              bool is_excluded = false) {
  is_excluded = is_excluded != n.negated;
  for (const auto& child : n.children)
    if (auto wrong = first_unsearched(child, judge, is_excluded)) return wrong;
  // An implied word, as in `new:true`, comes with a comparison, which needs no index of words.
  const auto* in = matches_words(n) && !n.field.empty() && !n.implied ? judge(n.field, is_excluded) : nullptr;
  if (in == nullptr) return std::nullopt;
  return query_problem{"The collection " + in->name + " does not search the words of " + quoted_key(n.field) +
                           ". Write " + filter_text(n.field, {"VALUE"}) +
                           " to compare the whole value, or add it to the collection's fields.",
                       n.begin, n.end};
}

bool leaves_out(std::span<const std::string> searched, const std::string& field) {
  return !searched.empty() && !std::ranges::binary_search(searched, field);
}

std::optional<search_result> refusal_by(const search_plan& plan, const field_judge& judge) {
  for (const auto& [part, tree] : plan.conditions())
    if (const auto wrong = tree != nullptr ? first_unsearched(*tree, judge) : std::nullopt)
      return bad_search(part, wrong->detail, wrong->begin, wrong->end);
  return std::nullopt;
}

/// Returns whether the plan's values have words in the field that it cannot find.
bool misses_words_of(const search_plan& p, const std::string& field) {
  return leaves_out(p.index.settings.searched, field) && p.known().contains(field);
}

} // namespace

std::optional<search_result> unsearched_field_in(std::span<const search_plan> plans) {
  if (std::ranges::all_of(plans, [](const search_plan& p) { return p.index.settings.searched.empty(); }))
    return std::nullopt;
  return refusal_by(plans.front(), [&](const std::string& field, bool is_excluded) {
    const auto missing = std::ranges::find_if(plans, [&](auto& p) { return misses_words_of(p, field); });
    const auto finds_words = [&](auto& p) { return !misses_words_of(p, field) && p.known().contains(field); };
    return missing != plans.end() && (is_excluded || std::ranges::none_of(plans, finds_words))
               ? missing->index.of.get()
               : nullptr;
  });
}

std::optional<search_result> unsearched_exclusion_in(const search_plan& plan) {
  return refusal_by(plan, [&](const std::string& field, bool is_excluded) {
    return is_excluded && misses_words_of(plan, field) ? plan.index.of.get() : nullptr;
  });
}

std::optional<query_problem> unsearched_field_in(const query_node& filter,
                                                 const collection_table& collections,
                                                 const key_ranges::range& keys) {
  return first_unsearched(filter, [&](const std::string& field, bool is_excluded) -> const collection* {
    for (const auto* one : collections.overlapping(key_ranges::union_of({keys})))
      if (one->settings.index && leaves_out(searched_names(one->settings), field) &&
          (is_excluded || key_ranges{{one->settings.prefix}}.covers(keys.start, keys.end)))
        return one;
    return nullptr;
  });
}

} // namespace troupe::search
