#include "search/engine/moved_hits.hpp"

#include "search/engine/hit_order.hpp"
#include "search/engine/stages.hpp"

#include <map>

namespace troupe::search {

namespace {

/// So many versions are indexed together.
constexpr std::size_t compared_versions_max = 1'000;

/// Returns whether these are the plans of a page beyond a snapshot, in an order that values can change.
bool may_have_moves(std::span<const search_plan> plans) {
  const auto& first = plans.front();
  // The pinned hits precede all others, whatever the values are.
  if (!first.order.after || first.order.after->pin != 0 || !first.request.after->may_have_moves) return false;
  return std::ranges::any_of(plans, [](const search_plan& p) {
    return p.boosts.factors ||
           std::ranges::any_of(p.order.keys, [](const sort_key& key) { return key.field != sort_by_score; });
  });
}

/// Returns the search without what depends on keys or on other values, so that it judges each value alone.
search_request for_single_values(const search_request& request) {
  search_request alone;
  alone.query = "*";
  alone.filter = request.filter;
  alone.token_filter = request.token_filter;
  alone.near = request.near;
  alone.box = request.box;
  alone.boosts = request.boosts;
  alone.now_ms = request.now_ms;
  return alone;
}

/// Says on which sides of a position the versions of a key have matched.
struct sides {
  bool before = false;
  bool behind = false;
};
using sides_of_keys = std::map<std::string_view, sides>;

/// Puts the versions into an index of their own, with the settings of this plan, and finds their places.
or_refusal<void> note_sides(const search_plan& p, std::span<const key_value* const> versions,
                            sides_of_keys& out) {
  engine_indexes own;
  own.settings = p.index.settings;
  own.of = p.index.of;
  // It borrows the analyzer of this thread.
  own.text = text_index::make(*own.settings.text, {std::shared_ptr<void>{}, &p.words()}).value();
  auto source = p.inverted().columns().source();
  source.value_of = [&own](doc_id d) -> const blob& { return own.docs.at(d).value; };
  own.text->inverted().set_source(std::move(source));
  const bool needs_words =
      p.boosts.factors || (p.filter.tree && find_node(*p.filter.tree, matches_words) != nullptr);
  for (const auto* one : versions) {
    p.pacing.spend(5'000 + (needs_words ? 50 : 10) * one->value.size());
    const auto d = own.docs.put(std::to_string(own.docs.size()), one->value, one->type, one->mod_revision);
    auto content = own.content_of(own.document_of(d));
    if (!needs_words) content.texts.clear();
    own.text->put(d, content);
  }
  workspace space;
  const auto alone = for_single_values(p.request);
  auto plan = prepare({own, alone, nullptr, space});
  if (!plan) return plan.error();
  plan->order = p.order;
  plan->slots_matching(*plan->query.tree).each([&](slot_t s) {
    const auto d = plan->slots().doc(s);
    const auto& key = versions[d]->key;
    const auto score = plan->boosts.factors ? plan->boosts.factors->factor(s) : 0;
    (follows({.plan = &*plan, .doc = d, .score = score}, key, *p.order.after) ? out[key].behind
                                                                              : out[key].before) = true;
  });
  return {};
}

search_result cannot_go_on(const std::string& why) {
  return failed_search(search_outcome::cursor_gone,
                       why + "; search again, in the order of the keys if you change what you sort by");
}

search_result verdict_on(std::span<const key_value> versions, std::span<const search_plan> plans) {
  sides_of_keys found;
  std::map<const search_plan*, std::vector<const key_value*>> by_plan;
  for (const auto& one : versions) {
    plans.front().pacing.spend(200 * plans.size());
    const auto has_key = [&](const search_plan& p) { return p.index.docs.find(one.key).has_value(); };
    const auto owner = std::ranges::find_if(plans, has_key);
    if (owner != plans.end() &&
        std::ranges::contains(owner->filter.pinned, owner->index.docs.find(one.key).value()))
      continue;
    if (one.mod_revision)
      by_plan[owner != plans.end() ? &*owner : &plans.front()].push_back(&one);
    else
      found[one.key].behind = true;
  }
  for (const auto& [p, all] : by_plan)
    for (std::size_t at = 0; at < all.size(); at += compared_versions_max)
      if (auto noted = note_sides(
              *p, std::span{all}.subspan(at, std::min(compared_versions_max, all.size() - at)), found);
          !noted)
        return noted.error();
  for (const auto& [key, was] : found)
    if (was.before && was.behind)
      return cannot_go_on("a write has moved " + quoted_key(key) +
                          " across the end of the last page, so it would come twice or never");
  return {};
}

} // namespace

std::vector<key_value> rewritten_matches(std::span<const search_plan> plans) {
  std::vector<key_value> out;
  if (!may_have_moves(plans)) return out;
  for (const auto& p : plans)
    p.slots_matching(*p.query.tree).each([&](slot_t s) {
      p.pacing.spend(10);
      const auto one = p.index.docs.at(p.slots().doc(s));
      if (one.mod_revision > p.request.after->revision)
        out.push_back({std::string{one.key}, one.value, one.type, {}, one.mod_revision});
    });
  return out;
}

std::optional<search_result> check_moves(std::span<const search_plan> plans) {
  if (!may_have_moves(plans)) return std::nullopt;
  const auto& start = *plans.front().request.after;
  if (start.hits_before > 2 * start.total)
    return cannot_go_on("the pages have had twice as many hits as the search found at first, so new matches "
                        "keep it from ending");
  return start.versions ? std::optional{verdict_on(*start.versions, plans)} : std::nullopt;
}

} // namespace troupe::search
