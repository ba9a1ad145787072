#include "search/engine/hit_order.hpp"

#include "search/text/columns/field_order.hpp"

#include <algorithm>
#include <set>

namespace troupe::search {

namespace {

bool is_score(const sort_key& key) {
  return key.field == sort_by_score;
}

void narrow(const search_plan& p, const sort_key& key, std::span<const scored_doc> scored,
            slot_choice& choice) {
  if (key.field == sort_by_distance)
    return p.filter.places->narrow_by_distance(*p.request.near, key.descending, choice);
  if (!is_score(key) && key.field != sort_by_revision)
    return narrow_by_field(p.inverted(), p.pacing, key, choice, p.order.strings_of(key),
                           p.view()->requests());
  if (is_score(key) && scored.empty()) return;
  leading_slots<double> leading{choice.wanted, key.descending};
  auto next = scored.begin();
  choice.undecided.each([&](slot_t s) {
    p.pacing.spend(20);
    if (!is_score(key))
      return leading.offer(s, static_cast<double>(p.index.docs.at(p.slots().doc(s)).mod_revision.value));
    for (; next != scored.end() && p.slot_of(next->doc) < s; ++next)
      p.pacing.spend(5);
    leading.offer(s, next != scored.end() && next->doc == p.slots().doc(s) ? next->score : 0.0);
  });
  leading.decide(choice);
}

/// Among many, the first ones are soon met in the order of the keys. Gives up long before it has cost as much
/// as comparing all.
bool choose_among_first_keys(const search_plan& p, slot_choice& choice, std::string_view from) {
  auto steps = choice.undecided.count() / 4;
  if (steps < choice.wanted) return false;
  std::vector<slot_t> first;
  p.index.docs.each_from(std::max<std::string_view>(p.request.prefix, from), [&](doc_id d) {
    p.pacing.spend(20);
    if (const auto s = p.slots().slot_of(d); s && choice.undecided.contains(*s)) first.push_back(*s);
    return first.size() < choice.wanted && --steps > 0;
  });
  if (first.size() != choice.wanted) return false;
  choice.chosen.insert(choice.chosen.end(), first.begin(), first.end());
  return true;
}

/// Chooses among the keys from `from` on.
void choose_by_key(const search_plan& p, slot_choice& choice, std::string_view from = {}) {
  if (choose_among_first_keys(p, choice, from)) return;
  if (!from.empty())
    choice.undecided.erase_if([&](slot_t s) {
      p.pacing.spend(20);
      return p.index.docs.at(p.slots().doc(s)).key < from;
    });
  leading_slots<std::string_view> leading{choice.wanted, false};
  choice.undecided.each([&](slot_t s) {
    p.pacing.spend(20);
    leading.offer(s, p.index.docs.at(p.slots().doc(s)).key);
  });
  leading.decide(choice);
  choice.undecided.each([&](slot_t s) { choice.chosen.push_back(s); }); // the last one, if any
}

sort_value order_value(const ranked_hit& r, const sort_key& key) {
  const auto& p = *r.plan;
  if (is_score(key)) return {sort_value::kind::number, r.score};
  if (key.field == sort_by_revision)
    return {sort_value::kind::number, static_cast<double>(p.index.docs.at(r.doc).mod_revision.value)};
  if (key.field != sort_by_distance)
    return sort_value_of(p.inverted(), p.pacing, key, p.slot_of(r.doc), p.order.strings_of(key));
  const auto metres = p.filter.places->distance_of(p.slot_of(r.doc), *p.request.near);
  return metres ? sort_value{sort_value::kind::number, *metres} : sort_value{};
}

double score_in(const search_plan& p, std::span<const scored_doc> scored, slot_t s) {
  const auto known =
      std::ranges::lower_bound(scored, s, {}, [&](const scored_doc& one) { return p.slot_of(one.doc); });
  return known != scored.end() && known->doc == p.slots().doc(s) ? known->score : 0;
}

/// Chooses among slots that the sort keys before `level` find equal.
void choose_first(const search_plan& p, std::size_t level, std::span<const scored_doc> scored,
                  slot_choice& choice) {
  for (const auto& key : std::span{p.order.keys}.subspan(level))
    if (choice.undecided.count() > choice.wanted) narrow(p, key, scored, choice);
  choose_by_key(p, choice);
}

/// As remove_up_to(), for any sort key.
slot_set take_ties(const search_plan& p, const sort_key& key, const sort_value& bound,
                   std::span<const scored_doc> scored, slot_choice& choice) {
  if (!key.field.starts_with('@'))
    return remove_up_to(p.inverted(), p.pacing, key, bound, choice, p.order.strings_of(key),
                        p.view()->requests());
  slot_set ties(p.slots().end());
  if (is_score(key) && scored.empty()) {
    const auto order = compare({sort_value::kind::number, 0.0}, bound, key.descending);
    if (std::is_eq(order)) ties = choice.undecided;
    if (!std::is_gt(order)) choice.undecided.clear();
    return ties;
  }
  choice.undecided.erase_if([&](slot_t s) {
    p.pacing.spend(100);
    const ranked_hit hit{
        .plan = &p, .doc = p.slots().doc(s), .score = is_score(key) ? score_in(p, scored, s) : 0};
    const auto order = compare(order_value(hit, key), bound, key.descending);
    if (std::is_eq(order)) ties.insert(s);
    return !std::is_gt(order);
  });
  return ties;
}

/// Chooses the first slots that follow a position. The sort keys before `level` find them equal to it.
void choose_after(const search_plan& p, const hit_position& after, std::size_t level,
                  std::span<const scored_doc> scored, slot_choice& choice) {
  if (level == p.order.keys.size()) return choose_by_key(p, choice, after.key + '\0');
  slot_choice ties{choice.wanted, take_ties(p, p.order.keys[level], after.values[level], scored, choice)};
  choose_after(p, after, level + 1, scored, ties);
  choice.wanted -= ties.chosen.size();
  choice.chosen = std::move(ties.chosen);
  if (choice.wanted > 0) choose_first(p, level, scored, choice);
}

} // namespace

bool precedes(const ranked_hit& a, const ranked_hit& b, bool same_keys) {
  const auto &p = *a.plan, &q = *b.plan;
  if (a.pin != b.pin) return a.pin != 0 && (b.pin == 0 || a.pin < b.pin);
  if (a.pin == 0 && p.order.asked.empty()) {
    // Each engine scores words by its own statistics, so the kind of match says more.
    if (&p != &q && !p.wants_vectors()) {
      const std::pair x{a.is_partial, p.query.corrections.size()},
          y{b.is_partial, q.query.corrections.size()};
      if (x != y) return x < y;
    }
    if (a.score != b.score) return a.score > b.score;
  }
  const auto keys = same_keys ? p.order.keys.size() : std::min(p.order.asked.size(), q.order.asked.size());
  for (std::size_t i = 0; a.pin == 0 && i < keys; ++i)
    if (const auto order = compare(a.order_values[i], b.order_values[i], p.order.keys[i].descending);
        std::is_neq(order))
      return std::is_lt(order);
  return p.index.docs.at(a.doc).key < q.index.docs.at(b.doc).key;
}

bool follows(ranked_hit hit, std::string_view key, const hit_position& place) {
  set_order_values(hit);
  for (std::size_t i = 0; i < place.values.size(); ++i)
    if (const auto order = compare(hit.order_values[i], place.values[i], hit.plan->order.keys[i].descending);
        std::is_neq(order))
      return std::is_gt(order);
  return key > place.key;
}

void set_order_values(ranked_hit& r) {
  r.order_values.clear();
  for (const auto& key : r.plan->order.keys)
    r.order_values.push_back(order_value(r, key));
}

/// Only the page is sorted. Each sort key chooses among the slots that the keys before it have left equal.
hit_list first_by_keys(const search_plan& p, slot_set among, std::size_t depth,
                       std::span<const scored_doc> scored) {
  if (depth == 0) return {};
  slot_choice choice{depth, std::move(among)};
  // All other hits follow the pinned ones.
  if (const auto& after = p.order.after; after && after->pin == 0)
    choose_after(p, *after, 0, scored, choice);
  else
    choose_first(p, 0, scored, choice);
  hit_list hits(choice.chosen.size(), {&p});
  for (std::size_t i = 0; i < hits.size(); ++i) {
    p.pacing.spend(300);
    const auto s = choice.chosen[i];
    hits[i].doc = p.slots().doc(s);
    hits[i].score = score_in(p, scored, s);
    set_order_values(hits[i]);
  }
  std::sort(hits.begin(), hits.end(), [&](const ranked_hit& a, const ranked_hit& b) {
    p.pacing.spend(40);
    return precedes(a, b);
  });
  return hits;
}

hit_list merge_hits(std::span<const search_plan> plans, std::span<hit_list> lists, std::size_t depth,
                    bool one_of_each_group) {
  const bool same_keys =
      std::ranges::all_of(plans, [&](const auto& p) { return p.order.keys == plans.front().order.keys; });
  const auto is_later = [&](auto a, auto b) { return precedes(b.front(), a.front(), same_keys); };
  std::set<std::uint32_t> groups;
  std::vector<std::span<ranked_hit>> heap;
  for (auto& hits : lists)
    if (!hits.empty()) heap.emplace_back(hits);
  std::make_heap(heap.begin(), heap.end(), is_later);
  hit_list merged;
  while (merged.size() < depth && !heap.empty()) {
    std::pop_heap(heap.begin(), heap.end(), is_later);
    auto& r = heap.back().front();
    r.plan->pacing.spend(200);
    if (!one_of_each_group || groups.insert(r.group).second) merged.push_back(std::move(r));
    heap.back() = heap.back().subspan(1);
    if (heap.back().empty())
      heap.pop_back();
    else
      std::push_heap(heap.begin(), heap.end(), is_later);
  }
  return merged;
}

} // namespace troupe::search
