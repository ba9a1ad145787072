#include "search/engine/change_matches.hpp"

#include "command/filter_change.hpp"

namespace troupe::search {

namespace {

/// Of the keys and values that one page checks. It also bounds what a patch of that page reads.
constexpr std::size_t checked_bytes_max = std::size_t{512} << 10;

/// A lower and an upper bound on a field that has arrays. For a search each bound may be met by another
/// element, so [36, 46] passes `sizes 39 TO 41`. A person means that one element meets both.
struct array_range {
  const query_node* within; ///< This all_of has the two comparisons.
  query_node bounds;        ///< This all_of has nothing else.
  bool negated;

  const std::string& field() const { return bounds.children.front().field; }
};

void find_array_ranges(const inverted_index& index, const query_node& n, bool negated,
                       std::vector<array_range>& out) {
  using enum query_node::comparison;
  negated = negated != n.negated;
  for (const auto& low : n.children) {
    find_array_ranges(index, low, negated, out);
    if (n.tag != query_node::type::all_of || low.negated || (low.op != greater && low.op != greater_equal))
      continue;
    const auto high = std::ranges::find_if(n.children, [&](const query_node& one) {
      return one.field == low.field && !one.negated && (one.op == less || one.op == less_equal);
    });
    const auto column = index.columns().find(index.fields().find(low.field));
    if (high == n.children.end() || !column) continue;
    const auto has = [](const auto& facts) { return facts.repeats ? 2 : facts.slots.empty() ? 0 : 1; };
    if (has(column->numbers) + has(column->large_numbers) + has(column->keywords) > 1)
      out.push_back({&n, pair_of(query_node::type::all_of, low, *high), negated});
  }
}

/// The index proposes, and each value decides alone: among others, `connecti*` also finds "connected".
class match_check {
public:
  explicit match_check(const search_plan& plan)
      : plan_(plan), filter_(plan.filter.tree.value()),
        trusts_index_(plan.request.filter.size() > limits::search_query_bytes_max &&
                      find_node(filter_, matches_words) == nullptr),
        // It borrows the analyzer of this thread.
        alone_(text_index::make(*plan.index.settings.text, {std::shared_ptr<void>{}, &plan.words()}).value()),
        found_(plan.index.text->slots_matching(plan.matching(filter_))), proposed_(found_) {
    find_array_ranges(plan.inverted(), filter_, false, ranges_);
    for (const auto& range : ranges_)
      if (range.negated && range.within->is_range)
        proposed_.unite(plan.index.text->slots_matching(plan.matching(range.bounds)));
  }

  bool proposes(doc_id d) const { return proposed_.contains(plan_.slot_of(d)); }

  /// Whether the value is to be changed. Adds a warning if that depends on how a range is read.
  bool confirms(doc_id d, std::vector<std::string>& warnings) {
    if (trusts_index_ && ranges_.empty()) return true;
    const auto value = plan_.index.document_of(d);
    plan_.pacing.spend(2'000 + 30 * (1 + ranges_.size()) * value.value.size() +
                       10 * plan_.request.filter.size());
    const auto content = plan_.index.content_of(value);
    alone_.put(0, content);
    const bool passes = found_.contains(plan_.slot_of(d)) && holds(filter_);
    std::vector<const array_range*> unmet;
    for (const auto& range : ranges_)
      if (holds(range.bounds) && !has_element_in(range, content)) unmet.push_back(&range);
    if (unmet.empty() || holds_without(filter_, unmet) == passes) return passes;
    const auto text = " has elements of " + quoted_key(unmet.front()->field()) +
                      " below and above the range, but none in it";
    // Two comparisons that are written apart have only one meaning.
    std::erase_if(unmet, [](const array_range* one) { return !one->within->is_range; });
    const bool is_changed = passes && holds_without(filter_, unmet);
    if (warnings.size() <= filter_progress::warnings_max)
      warnings.push_back("filter: " + quoted_key(value.key) + text +
                         (is_changed ? "; it matches, because each comparison may hold for another element"
                                     : "; it is left as it is"));
    return is_changed;
  }

private:
  bool holds(const query_node& n) const { return alone_.matches_at_least({.query = &n}, 1); }

  bool has_element_in(const array_range& range, const extracted& content) const {
    if (std::ranges::count(content.facts, range.field(), &field_fact::field) == 1) return true;
    auto elements = alone_.empty_like();
    for (doc_id next = 0; const auto& fact : content.facts)
      if (fact.field == range.field()) elements.put(next++, {{}, {fact}});
    return elements.matches_at_least({.query = &range.bounds}, 1);
  }

  /// Whether the value matches the node if it does not match these ranges. The parent applies `negated`.
  bool holds_without(const query_node& n, const std::vector<const array_range*>& unmet) const {
    if (std::ranges::count(unmet, &n, &array_range::within) > 0) return false;
    if (n.children.empty() || n.children.back().continues_list) return holds(n);
    const auto is_met = [&](const query_node& child) { return holds_without(child, unmet) != child.negated; };
    return n.tag == query_node::type::all_of ? std::ranges::all_of(n.children, is_met)
                                             : std::ranges::any_of(n.children, is_met);
  }

  const search_plan& plan_;
  const query_node& filter_;
  /// Reading a long list again for each value is slow, and the index answers comparisons exactly.
  bool trusts_index_;
  text_index alone_;
  slot_set found_;    ///< A search would find these.
  slot_set proposed_; ///< These may pass by either reading of the ranges.
  std::vector<array_range> ranges_;
};

} // namespace

search_result page_of_matches(const search_plan& plan, const key_ranges::range& keys) {
  match_check check{plan};
  search_result out;
  std::size_t bytes = 0;
  plan.index.docs.each_from(keys.start, [&](doc_id d) {
    plan.pacing.spend(30);
    const auto stored = plan.index.docs.at(d);
    if (!keys.end.empty() && stored.key >= keys.end) return false;
    if (!check.proposes(d)) return true;
    if (out.hits.size() == plan.request.limit || bytes >= checked_bytes_max) {
      out.cursor = stored.key;
      return false;
    }
    bytes += stored.key.size() + stored.value.size();
    if (!check.confirms(d, out.warnings)) return true;
    auto& hit = out.hits.emplace_back();
    hit.key = stored.key;
    hit.mod_revision = stored.mod_revision;
    hit.type = stored.type;
    if (plan.request.values) hit.value = stored.value;
    return true;
  });
  return out;
}

} // namespace troupe::search
