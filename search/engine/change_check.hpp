#pragma once

// Judges the filter of a deletion or a patch. A search forgives a slip, because its user sees the result.
// Here a slip is refused if it may change other values than were meant, and otherwise it gets a warning.

#include "search/engine/merged_counts.hpp"
#include "search/engine/stages.hpp"
#include "search/text/field_values.hpp"

namespace troupe::search {

/// Reads the filter for one engine, on each page. Unlike in prepare(), its meaning depends neither on rules
/// nor on the values that are left.
or_refusal<search_plan> plan_change(const search_context& c);

/// Compares the filter with the values, before the first of them is changed. It refers to its arguments.
class change_check {
public:
  change_check(const search_request& request, workspace& space)
      : request_(request), space_(space), mistakes_(request), values_(space.pacing()) {}

  /// Call for each engine that has values in the range, which are those of `keys`. A field is known if any
  /// `readable` value of such an engine has it.
  void add(const engine_indexes& index, const key_ranges* readable, const key_ranges& keys);
  /// Returns a refusal, or a result that has only warnings.
  search_result verdict();

private:
  void check_leaves(const query_node& n, bool negated);
  void check_string(const query_node& n, bool excludes);
  bool lacks_value(const query_node& n, bool excludes);
  void refuse(std::string why, const query_node& at);
  void warn(const std::string& text);
  /// Notes an exclusion that excludes nothing, and yet may be meant. Only a strict change is refused for it.
  void doubt(const std::string& text, const query_node& at);

  const search_request& request_;
  workspace& space_;
  merged_counts mistakes_;
  field_values values_;
  std::vector<known_fields> fields_; ///< These are those of the range, in each engine.
  planned_filter filter_; ///< It is that of any engine, since they differ only in their words.
  search_result out_;
  search_result doubt_; ///< This refusal comes last, because the others have better advice.
};

} // namespace troupe::search
