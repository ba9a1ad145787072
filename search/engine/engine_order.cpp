// The order of hits: by score or by fields, and one for each group. Only the hits of the page are sorted;
// they are chosen one sort key after the other, each time among those that the keys before have left equal.

#include "command/sort_text.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/text/columns/field_order.hpp"
#include "search/text/known_fields.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Hits that are sorted at a time in the search for different groups.
constexpr std::size_t group_round_max = 20'000;

bool is_score(const sort_key& key) {
  return key.field == sort_by_score;
}

/// What is wrong with the keys, which `order` is set to.
std::optional<search_result> read_order(const search_request& request, const known_fields& known,
                                        std::vector<sort_key>& order) {
  if (request.sort.empty()) return std::nullopt;
  if (const auto& literal = request.literal_sort; literal && known.contains(literal->field)) {
    order = {*literal};
    return std::nullopt;
  }
  order = sort_keys_of(request);
  for (const auto& key : order) {
    const auto sign = key.field.find_first_of(": ;|=");
    if (sign == std::string::npos || sign == 0 || known.contains(key.field)) continue;
    if (known.contains(key.field.substr(0, sign)) && known.nearest(key.field).empty())
      return bad_search("sort", "a field is followed by :asc, :desc or a comma, as in price:desc,name");
  }
  return std::nullopt;
}

} // namespace

std::optional<search_result> engine::impl::choose_order(plan& p) const {
  if (auto wrong = read_order(p.request, {text->inverted(), p.view}, p.order)) return wrong;
  p.keys = p.order;
  if (settings.tie_break) {
    if (p.keys.empty()) p.keys.push_back({std::string{sort_by_score}, true});
    p.keys.push_back(*settings.tie_break);
  }
  if (const auto& asked = p.request.collation; !asked.empty()) {
    p.alphabet = collation::of_language(asked);
    if (!p.alphabet) return bad_search("collation", quoted_key(asked) + " is no known language");
  } else if (of && !of->settings.collation.empty() && !p.keys.empty()) {
    p.alphabet = collation::of_language(of->settings.collation);
    if (!p.alphabet) p.alphabet = collation::of_language(collation::common);
  }
  return std::nullopt;
}

bool engine::impl::plan::has_scores() const {
  return order.empty() || std::ranges::any_of(order, is_score);
}

void engine::impl::narrow(const plan& p, const sort_key& key, std::span<const scored_doc> scored,
                          slot_choice& choice) const {
  if (key.field == sort_by_distance)
    return p.places->narrow_by_distance(*p.request.near, key.descending, choice);
  if (!is_score(key) && key.field != sort_by_revision)
    return narrow_by_field(text->inverted(), p.pacing, key, choice, p.alphabet ? &*p.alphabet : nullptr);
  if (is_score(key) && scored.empty()) return;
  leading_slots<double> leading{choice.wanted, key.descending};
  auto next = scored.begin();
  choice.undecided.each([&](slot_t s) {
    p.pacing.spend(20);
    if (!is_score(key))
      return leading.offer(s, static_cast<double>(docs.at(slots().doc(s)).mod_revision.value));
    for (; next != scored.end() && slot_of(next->doc) < s; ++next)
      p.pacing.spend(5);
    leading.offer(s, next != scored.end() && next->doc == slots().doc(s) ? next->score : 0.0);
  });
  leading.decide(choice);
}

/// Among many, the first ones are soon met in the order of the keys. Gives up long before it has cost as much
/// as comparing all.
bool engine::impl::choose_among_first_keys(const plan& p, slot_choice& choice) const {
  auto steps = choice.undecided.count() / 4;
  if (steps < choice.wanted) return false;
  std::vector<slot_t> first;
  docs.each_from(p.request.prefix, [&](doc_id d) {
    p.pacing.spend(20);
    if (const auto s = slots().slot_of(d); s && choice.undecided.contains(*s)) first.push_back(*s);
    return first.size() < choice.wanted && --steps > 0;
  });
  if (first.size() != choice.wanted) return false;
  choice.chosen.insert(choice.chosen.end(), first.begin(), first.end());
  return true;
}

/// The key decides last, so that pages neither repeat nor skip a hit.
void engine::impl::choose_by_key(const plan& p, slot_choice& choice) const {
  if (choose_among_first_keys(p, choice)) return;
  leading_slots<std::string_view> leading{choice.wanted, false};
  choice.undecided.each([&](slot_t s) {
    p.pacing.spend(20);
    leading.offer(s, docs.at(slots().doc(s)).key);
  });
  leading.decide(choice);
  choice.undecided.each([&](slot_t s) { choice.chosen.push_back(s); }); // the last one, if any
}

void engine::impl::sort_hits(const plan& p, std::vector<ranked>& hits) const {
  for (auto& r : hits) {
    p.pacing.spend(100);
    r.order_values.clear();
    for (const auto& key : p.keys) {
      const auto revision = static_cast<double>(docs.at(r.doc).mod_revision.value);
      if (is_score(key) || key.field == sort_by_revision)
        r.order_values.push_back({sort_value::kind::number, is_score(key) ? r.score : revision});
      else if (key.field != sort_by_distance)
        r.order_values.push_back(sort_value_of(text->inverted(), p.pacing, key, slot_of(r.doc),
                                               p.alphabet ? &*p.alphabet : nullptr));
      else if (const auto metres = p.places->distance_of(slot_of(r.doc), *p.request.near))
        r.order_values.push_back({sort_value::kind::number, *metres});
      else
        r.order_values.emplace_back();
    }
  }
  std::sort(hits.begin(), hits.end(), [&](const ranked& a, const ranked& b) {
    p.pacing.spend(40);
    if (a.pin != b.pin) return a.is_pinned_before(b);
    if (p.keys.empty() && a.score != b.score) return a.score > b.score;
    for (std::size_t i = 0; i < p.keys.size(); ++i)
      if (const auto order = compare(a.order_values[i], b.order_values[i], p.keys[i].descending);
          std::is_neq(order))
        return std::is_lt(order);
    return docs.at(a.doc).key < docs.at(b.doc).key;
  });
}

std::vector<engine::impl::ranked> engine::impl::first_by_keys(const plan& p, slot_set among,
                                                              std::size_t depth,
                                                              std::span<const scored_doc> scored) const {
  if (depth == 0) return {};
  slot_choice choice{depth, std::move(among)};
  for (const auto& key : p.keys)
    if (choice.undecided.count() > choice.wanted) narrow(p, key, scored, choice);
  choose_by_key(p, choice);
  std::vector<ranked> hits(choice.chosen.size());
  for (std::size_t i = 0; i < hits.size(); ++i) {
    p.pacing.spend(200);
    const auto s = choice.chosen[i];
    hits[i].doc = slots().doc(s);
    const auto known =
        std::ranges::lower_bound(scored, s, {}, [&](const scored_doc& one) { return slot_of(one.doc); });
    if (known != scored.end() && known->doc == hits[i].doc) hits[i].score = known->score;
  }
  sort_hits(p, hits);
  return hits;
}

std::vector<engine::impl::ranked> engine::impl::first_matches(const plan& p, const slot_set* among,
                                                              std::size_t depth, std::uint64_t& total) const {
  auto ask = text_part(p, depth);
  if (among != nullptr) ask.among = among;
  ask.among_all_match = among != nullptr;
  const bool scores_differ = p.boosts || p.query->tag != query_node::type::everything;
  if (p.keys.empty() && scores_differ) return text_hits(ask, total);
  text_answer scored;
  slot_set found(slots().end());
  if (p.has_scores() && scores_differ) {
    const bool by_score = is_score(p.keys.front()) && p.keys.front().descending;
    if (!by_score) ask.hits_max = SIZE_MAX;
    scored = text->best_with_ties(ask);
    for (const auto& one : scored.hits) {
      p.pacing.spend(5);
      found.insert(slot_of(one.doc));
    }
    if (among != nullptr && !by_score) found = *among; // pinned values need not match
    total = scored.total;
  } else {
    found = among != nullptr ? *among : text->slots_matching(ask);
    total = found.count();
  }
  auto hits = first_by_keys(p, std::move(found), depth, scored.hits);
  for (std::size_t i = 0; i < hits.size(); ++i) {
    hits[i].has_words = true;
    hits[i].text_score = hits[i].score;
    if (p.order.empty()) hits[i].text_rank = static_cast<std::uint32_t>(i + 1);
  }
  return hits;
}

/// Each round leaves out the groups that are found already, so a large group costs one round.
std::vector<engine::impl::ranked> engine::impl::first_of_groups(const plan& p, slot_set left,
                                                                const slot_groups& groups,
                                                                const hit_finder& first) const {
  std::vector<ranked> hits;
  std::vector<bool> seen(groups.count() + 1);
  for (auto round = 4 * p.depth();; round *= 4) {
    round = std::min(round, group_round_max);
    auto next = first(left, round);
    for (auto& r : next) {
      const auto group = groups.of(slot_of(r.doc));
      if (seen[group]) continue;
      seen[group] = true;
      r.group = sort_value_of(text->inverted(), p.pacing, {p.request.distinct}, slot_of(r.doc));
      hits.push_back(std::move(r));
      if (hits.size() == p.depth()) return hits;
    }
    if (next.size() < round) return hits;
    left.each([&](slot_t s) {
      p.pacing.spend(3);
      if (seen[groups.of(s)]) left.erase(s);
    });
  }
}

} // namespace troupe::search
