// Places, boosts and rules: what a search or its collection adds to the filter and to the order.

#include "command/check_search.hpp"
#include "command/ranking_options.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/words/query_parser.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Moves the words that a query looks for to their places in `wanted`. The tree keeps its exclusions and
/// comparisons.
void take_words(query_node& tree, std::string_view query, std::string& wanted, bool is_excluded = false) {
  using enum query_node::type;
  is_excluded = is_excluded != tree.negated;
  for (auto& child : tree.children)
    take_words(child, query, wanted, is_excluded);
  const auto tag = tree.tag;
  const bool is_text = tag == word || tag == phrase || tag == prefix || tag == fuzzy;
  if (is_excluded || !(is_text || tag == synonyms)) return;
  if (is_text) {
    auto typed = query.substr(tree.begin, tree.end - tree.begin);
    if (const auto colon = typed.find(':', tree.field.size()); !tree.field.empty() && colon != typed.npos)
      typed.remove_prefix(colon + 1);
    wanted.replace(tree.begin, typed.size(), typed);
  }
  tree.tag = everything;
  tree.field.clear();
  tree.children.clear();
}

} // namespace

slot_set& engine::impl::begin_filter(plan& p) const {
  if (!std::exchange(p.is_filtered, true)) p.unfiltered = p.among;
  if (!p.among) p.among = text->slots_matching(p.matching(query_node{}));
  return *p.among;
}

void engine::impl::apply_places(plan& p) const {
  const auto places_in = [&](const std::string& field) {
    const auto& named = of ? of->settings.geo : settings.geo;
    return field_places{text->inverted(), p.pacing, field.empty() && !named.empty() ? named.front() : field};
  };
  if (const auto& box = p.request.box) places_in(box->field).keep_within(*box, begin_filter(p));
  if (const auto& near = p.request.near) {
    p.places.emplace(places_in(near->field));
    if (near->radius) p.places->keep_within(*near, begin_filter(p));
  }
}

/// A condition of the collection that cannot be parsed is left out; setting_warnings() has it.
std::optional<search_result> engine::impl::read_boosts(plan& p) const {
  const std::vector<std::string> none;
  for (const auto* texts : {of ? &of->settings.boosts : &none, &p.request.boosts})
    for (const auto& written : *texts) {
      const auto boost = read_boost(written).value();
      const bool is_asked = texts == &p.request.boosts;
      auto condition = parse_filter(boost.condition, *p.caches->words);
      if (const auto* wrong = std::get_if<query_problem>(&condition)) {
        if (is_asked) return bad_search("boost", quoted_key(written) + ": " + wrong->detail);
        continue;
      }
      auto& tree = std::get<query_node>(condition);
      if (!boost.field.empty()) tree.field = boost.field;
      if (p.has_scores()) {
        if (!p.boosts) p.boosts.emplace(text->inverted(), p.pacing);
        if (boost.field.empty())
          p.boosts->add_condition(written, text->slots_matching(p.matching(tree)), boost.weight);
        else
          p.boosts->add_field(written, boost.field, boost.weight);
      }
      if (is_asked) p.boost_conditions.push_back(std::move(tree));
    }
  return std::nullopt;
}

double engine::impl::boosted(const plan& p, doc_id d, double score) const {
  if (!p.boosts) return score;
  const auto factor = p.boosts->factor(slot_of(d));
  return score < 0 ? score / factor : score * factor;
}

void engine::impl::apply_rules(plan& p) const {
  if (rules.empty() || (p.query && p.query->tag == query_node::type::nothing)) return;
  p.pacing.spend(100 * of->settings.rules.size());
  auto wanted = p.request.query;
  std::optional<query_node> conditions;
  if (p.query && p.request.syntax != search_syntax::plain) {
    wanted.assign(wanted.size(), ' ');
    take_words(conditions.emplace(*p.query), p.request.query, wanted);
  }
  const auto effect = rules.effect_on(wanted, *p.caches->words);
  std::optional<slot_set> pinnable;
  if (conditions && !effect.pinned.empty() && p.request.mode != search_mode::semantic) {
    auto ask = p.matching(*conditions);
    ask.fields = &p.fields;
    pinnable = text->slots_matching(ask);
  }
  const auto passing = [&](std::string_view key) -> std::optional<doc_id> {
    p.pacing.spend(100);
    const auto d = docs.find(key);
    return d && !p.view->hides(slot_of(*d)) && (!p.among || p.among->contains(slot_of(*d))) ? d
                                                                                            : std::nullopt;
  };
  for (const auto key : effect.hidden)
    if (const auto d = passing(key)) begin_filter(p).erase(slot_of(*d));
  doc_set seen;
  for (const auto key : effect.pinned)
    if (const auto d = passing(key);
        d && !seen.contains(*d) && (!pinnable || pinnable->contains(slot_of(*d)))) {
      seen.insert(*d);
      p.pinned.push_back(*d);
    }
}

std::vector<engine::impl::ranked> engine::impl::pinned_first(const plan& p, slot_set among, std::size_t depth,
                                                             const hit_finder& first) const {
  std::vector<ranked> hits;
  slot_set pinned(slots().end());
  for (const auto d : p.pinned) {
    if (!among.contains(slot_of(d))) continue;
    among.erase(slot_of(d));
    if (hits.size() == depth) continue;
    pinned.insert(slot_of(d));
    hits.emplace_back().doc = d;
  }
  if (hits.empty()) return first(among, depth);
  // Those that the query finds keep their scores.
  auto found = first(pinned, hits.size());
  std::ranges::sort(found, {}, &ranked::doc);
  for (std::uint32_t i = 0; i < hits.size(); ++i) {
    const auto same = std::ranges::lower_bound(found, hits[i].doc, {}, &ranked::doc);
    if (same != found.end() && same->doc == hits[i].doc) hits[i] = *same;
    hits[i].pin = i + 1;
  }
  if (hits.size() < depth) std::ranges::move(first(among, depth - hits.size()), std::back_inserter(hits));
  return hits;
}

} // namespace troupe::search
