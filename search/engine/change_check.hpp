#pragma once

// Checks the filter of a change, which here means a deletion or a patch by filter. A search tolerates a
// likely mistake in its filter, because its user sees the result. Here a mistake is refused if it may change
// other values than were meant, and otherwise it gets a warning.

#include "search/engine/stages.hpp"
#include "search/text/field_values.hpp"

#include <deque>

namespace troupe::search {

/// Parses the filter for one engine; it is called again for each page. Unlike in prepare(), the meaning of
/// the filter depends neither on rules nor on the values that are left, and it is not evaluated yet. Refuses
/// a filter that is malformed, has no condition (except `*`), has words too long to be compared whole, or
/// looks for any words in a strict change. Precondition: there is a text index.
or_refusal<search_plan> plan_change(const search_context& c);

/// Compares the filter with the values, before the first of them is changed. The arguments of the constructor
/// must outlive it.
class change_check {
public:
  change_check(const search_request& request, workspace& space)
      : request_(request), space_(space), values_(space.pacing()), matched_values_(space.pacing()) {}

  /// Adds the values of one engine. Call it for each engine that has values in the range of the change;
  /// `keys` is that engine's share of the range. A null `readable` allows all keys. If plan_change() refuses
  /// the filter, verdict() returns that refusal.
  void add(const engine_indexes& index, const key_ranges* readable, const key_ranges& keys);
  /// Returns a refusal, or a result that has only warnings. Call it after the last add().
  search_result verdict();
  /// If it is false, nothing can be changed by mistake, and the change has to end without a page.
  bool has_matches() const { return has_matches_; }

private:
  /// Checks the node and its descendants for likely mistakes. `negated` says that its ancestors negate it. Of
  /// a long list, only the first query_nodes_max entries are checked.
  void check_leaves(const query_node& n, bool negated);
  /// Refuses or warns of a field that no value in the range has.
  void check_field(const query_node& n, bool negated);
  /// Refuses or doubts a comparison with a time, if a match has a number there that hardly is one.
  void check_time(const query_node& n);
  /// Refuses or warns of a comparison with a string that no value has, if the string looks like a syntax
  /// mistake, such as `colour=red|blue`. `excludes` says that the comparison is meant to exclude values.
  void check_string(const query_node& n, bool excludes);
  /// Returns whether the value of a comparison seems to be missing, so that the parser took the next word for
  /// it. An empty variable leaves such filters: `run!= AND shop=1` or `run!= shop=1`.
  bool lacks_value(const query_node& n, bool excludes);
  /// Makes the verdict a refusal that points to this node, unless it already is a refusal.
  void refuse(std::string why, const query_node& at);
  /// Adds a warning, unless it is a repetition, there are too many, or the filter is already refused.
  void warn(const std::string& text);
  /// Warns of an exclusion that excludes nothing, and yet may be meant. A strict change with matches is
  /// refused for it.
  void doubt(const std::string& text, const query_node& at);

  const search_request& request_;
  workspace& space_;
  std::deque<key_ranges> keys_; ///< for each engine
  /// Of the range, for each engine. Their filters differ only in their words.
  std::vector<search_plan> plans_;
  /// For each engine, the fields of all readable values. Only a change that is not strict has them.
  std::vector<known_fields> fields_elsewhere_;
  std::deque<slot_set> matches_; ///< for each engine
  field_values values_;          ///< the values in the range, of all engines
  field_values matched_values_;
  bool has_matches_ = false;
  search_result out_;   ///< the first refusal, or the warnings so far
  search_result doubt_; ///< the refusal of doubt(); used last, because the others have better advice
};

} // namespace troupe::search
