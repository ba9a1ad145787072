#pragma once

// Chooses how the conditions on fields are answered. It begins with the condition that has the fewest
// matches, and tests the others on those alone. Each one takes the way that costs least
// (columns/fact_filter.hpp), and no choice changes the result.

#include "command/search.hpp"
#include "search/text/columns/fact_filter.hpp"
#include "search/text/index_view.hpp"

namespace troupe::search {

/// Returns whether the columns alone answer the node, which then has no score.
bool has_only_facts(const query_node& n);
/// Returns whether the words of the query are so rare that it is worth finding their matches before those of
/// the conditions that come with them.
bool has_few_matches(const inverted_index& index, const query_node& query);

/// The index and the nodes must outlive it. It does not leave out what the view hides.
class filter_plan {
public:
  /// Plans the conjunction of these nodes, of which some may be negated. Precondition: each has_only_facts().
  filter_plan(const index_view& view, std::span<const query_node* const> all);
  /// Plans one node, and ignores whether it is negated.
  filter_plan(const index_view& view, const query_node& one);

  /// Returns the live slots that match, and that are in `among` unless it is null. Adds what it has done to
  /// `taken`, unless that is null.
  slot_set matches(const slot_set* among, std::vector<plan_step>* taken = nullptr);

private:
  struct step {
    std::optional<fact_filter> filter = {}; ///< none: it joins its children
    const std::string* present = nullptr;   ///< of has_field: the path, in place of children
    const std::string* field = nullptr;     ///< of `filter`, unless it is a part of has_field
    bool needs_all = false;                 ///< of its children; otherwise any of them will do
    bool negated = false;
    std::vector<step> children = {};
    std::uint64_t estimate = 0; ///< of its matches, at most
    bool is_equality = false;
  };

  step step_for(const query_node& n) const;
  step step_for_all(std::span<const query_node* const> all) const;
  step condition(field_number f, fact_filter::kind what, fact_filter::nodes parts) const;
  step condition(fact_filter::kind what, fact_filter::nodes parts) const;
  slot_set matches(const step& one, const slot_set* among) const;
  slot_set matches_of_all(const step& all, const slot_set* among) const;
  void note(plan_step::way by, const std::string* field, const slot_set& found) const;

  const inverted_index& index_;
  pace pacing_;
  order_requests* requests_;
  step root_;
  std::vector<plan_step>* taken_ = nullptr;
};

/// Returns the cheapest way for a condition that is needed only among these slots, or among all if that is
/// null.
fact_filter::way cheapest_way(const fact_filter& filter, const slot_set* among);

} // namespace troupe::search
