#include "search/text/matching/filter_plan.hpp"

#include "search/documents/internal_fields.hpp"

#include <algorithm>
#include <numeric>

namespace troupe::search {

namespace {

using node_type = query_node::type;
using sign = query_node::comparison;
using kind = fact_filter::kind;

/// Up to so many values of a list, a scan with vector instructions for each beats one with a hash table.
constexpr std::size_t scanned_values_max = 8;
/// Words are rare if at most one in so many documents has them.
constexpr std::uint64_t rare_share = 256;

fact_filter::nodes children_of(const query_node& n) {
  fact_filter::nodes all;
  for (const auto& child : n.children)
    all.push_back(&child);
  return all;
}

plan_step::way shown_as(fact_filter::way way) {
  using enum plan_step::way;
  return way == fact_filter::way::lookup ? index : way == fact_filter::way::test ? test : scan;
}

bool is_bound(const query_node& n) {
  return !n.negated && n.children.empty() && n.op != sign::equal && n.op != sign::not_equal;
}

bool orders_numbers(const query_node* n) {
  return n->tag == node_type::number && n->op != sign::equal && n->op != sign::not_equal;
}

/// Returns how many documents can have the words of the node, or all if that would take long to tell.
std::uint64_t estimate_words(const inverted_index& index, const query_node& n) {
  const auto with_term = [&](const std::string& text) -> std::uint64_t {
    const auto term = index.find_term(text);
    return term == no_term ? 0 : index.postings(term).live();
  };
  std::uint64_t least = index.slots().documents();
  std::uint64_t sum = 0;
  const auto add = [&](std::uint64_t one) {
    least = std::min(least, one);
    sum += one;
  };
  if (n.tag == node_type::preferred && !n.children.empty()) return estimate_words(index, n.children.front());
  for (const auto& child : n.children)
    if (!child.negated) add(estimate_words(index, child));
  if (n.tag == node_type::word || n.tag == node_type::phrase)
    for (const auto& term : n.terms)
      add(with_term(term));
  switch (n.tag) {
  case node_type::word: return sum + with_term(n.text);
  case node_type::any_of:
  case node_type::variants:
  case node_type::synonyms: return sum;
  default: return n.parts.empty() ? least : index.slots().documents();
  }
}

} // namespace

bool has_only_facts(const query_node& n) {
  switch (n.tag) {
  case node_type::number:
  case node_type::time:
  case node_type::boolean:
  case node_type::keyword:
  case node_type::has_field: return true;
  case node_type::all_of:
  case node_type::any_of: return !n.more_first && std::ranges::all_of(n.children, has_only_facts);
  default: return false;
  }
}

bool has_few_matches(const inverted_index& index, const query_node& query) {
  const auto documents = index.slots().documents();
  return documents >= index.columns().source().ordered_facts_min &&
         estimate_words(index, query) <= documents / rare_share;
}

fact_filter::way cheapest_way(const fact_filter& filter, const slot_set* among) {
  using enum fact_filter::way;
  if (filter.estimate() == 0) return lookup;
  const auto best = filter.cost(lookup) < filter.cost(scan) ? lookup : scan;
  const bool can_test = among != nullptr && among->is_list();
  return can_test && filter.cost(test, among->list().size()) <= filter.cost(best) + among->list().size()
             ? test
             : best;
}

filter_plan::filter_plan(const index_view& view, std::span<const query_node* const> all)
    : index_(view.index()), pacing_(view.pacing()), requests_(view.requests()), root_(step_for_all(all)) {}

filter_plan::filter_plan(const index_view& view, const query_node& one)
    : index_(view.index()), pacing_(view.pacing()), requests_(view.requests()), root_(step_for(one)) {}

filter_plan::step filter_plan::condition(field_number f, kind what, fact_filter::nodes parts) const {
  pacing_.spend(300);
  step out{.is_equality = what == kind::list || (what == kind::compare && parts.front()->op == sign::equal)};
  out.estimate =
      out.filter.emplace(index_.columns(), index_.slots(), pacing_, f, what, std::move(parts)).estimate();
  return out;
}

filter_plan::step filter_plan::condition(kind what, fact_filter::nodes parts) const {
  const auto f = index_.fields().find(parts.back()->field);
  if (!f) return {};
  const auto& name = parts.back()->field;
  const auto numerals = what == kind::compare && std::ranges::all_of(parts, orders_numbers)
                            ? index_.fields().find(numerals_field(name))
                            : std::nullopt;
  auto out = condition(*f, what, parts);
  out.field = &name;
  if (!numerals) return out;
  step either;
  either.children.push_back(std::move(out));
  either.children.emplace_back(condition(*numerals, what, std::move(parts))).field = &name;
  either.estimate = either.children.front().estimate + either.children.back().estimate;
  return either;
}

filter_plan::step filter_plan::step_for(const query_node& n) const {
  if (n.children.size() > scanned_values_max && n.children.back().continues_list)
    return condition(kind::list, children_of(n));
  if (n.is_range) return condition(kind::compare, children_of(n));
  if (n.tag == node_type::all_of) return step_for_all(children_of(n));
  if (n.tag == node_type::has_field) return {.present = &n.field, .estimate = index_.slots().end()};
  if (n.tag != node_type::any_of) return condition(kind::compare, {&n});
  step any{.is_equality = true};
  for (const auto& child : n.children)
    any.estimate += any.children.emplace_back(step_for(child)).estimate;
  return any;
}

filter_plan::step filter_plan::step_for_all(std::span<const query_node* const> all) const {
  step out{.needs_all = true, .estimate = index_.slots().end()};
  std::vector<const query_node*> left(all.begin(), all.end());
  for (auto at = left.begin(); at != left.end(); ++at) {
    const auto* first = *at;
    if (first == nullptr) continue;
    // Each bound of `created>=a created<b` may have many matches, and both together few. They can be tested
    // on the same fact only if no document has several.
    fact_filter::nodes bounds{first};
    if (const auto c = is_bound(*first) ? index_.columns().find(index_.fields().find(first->field)) : nullptr;
        c && !c->may_repeat())
      for (auto& other : std::span{at + 1, left.end()})
        if (other != nullptr && is_bound(*other) && other->field == first->field && other->tag == first->tag)
          bounds.push_back(std::exchange(other, nullptr));
    auto& added =
        out.children.emplace_back(bounds.size() > 1 ? condition(kind::compare, bounds) : step_for(*first));
    added.negated = first->negated;
    if (!added.negated) out.estimate = std::min(out.estimate, added.estimate);
  }
  return out;
}

void filter_plan::note(plan_step::way by, const std::string* field, const slot_set& found) const {
  if (taken_ == nullptr || field == nullptr || taken_->size() >= plan_steps_max) return;
  auto live = found;
  live.keep_live(index_.slots());
  pacing_.spend(3 * live.elements());
  taken_->push_back({by, *field, live.count()});
}

slot_set filter_plan::matches(const slot_set* among, std::vector<plan_step>* taken) {
  taken_ = taken;
  auto found = matches(root_, among);
  found.keep_live(index_.slots());
  return found;
}

slot_set filter_plan::matches(const step& one, const slot_set* among) const {
  if (one.filter) {
    const auto way = cheapest_way(*one.filter, among);
    auto found = one.filter->matches(way, among, requests_);
    note(shown_as(way), one.field, found);
    return found;
  }
  if (one.needs_all) return matches_of_all(one, among);
  slot_set found(index_.slots().end());
  const auto add = [&](const step& child) {
    found.unite(matches(child, among));
    pacing_.spend(found.is_list() ? 2 * found.elements() : 0);
  };
  std::ranges::for_each(one.children, add);
  if (one.present == nullptr) return found;
  // An object may have millions of fields inside, each with few facts.
  index_.fields().each_of(*one.present, [&](field_number f) {
    if (!index_.columns().insert_if_packed(index_.slots(), pacing_, f, found))
      add(condition(f, kind::exists, {}));
  });
  if (among != nullptr) found.intersect(*among);
  note(plan_step::way::scan, one.present, found);
  return found;
}

slot_set filter_plan::matches_of_all(const step& all, const slot_set* among) const {
  std::vector<const step*> order;
  order.reserve(all.children.size());
  for (const auto& child : all.children)
    order.push_back(&child);
  // Without an ordered index, all conditions have about the same estimate, and an equality is the better
  // guess.
  std::ranges::stable_sort(order, {}, [](const step* one) {
    return std::pair{one->negated, one->is_equality ? one->estimate : 2 * one->estimate};
  });
  std::optional<slot_set> left;
  for (const auto* one : order) {
    if (!left && one->negated) left = among != nullptr ? *among : slot_set::live_in(index_.slots());
    if (left) left->compact();
    if (left && left->elements() == 0) break;
    auto found = matches(*one, left ? &*left : among);
    if (one->negated)
      left->subtract(found);
    else
      left = std::move(found);
    pacing_.spend(2 * left->elements());
  }
  if (left) return *std::move(left);
  return among != nullptr ? *among : slot_set::live_in(index_.slots());
}

} // namespace troupe::search
