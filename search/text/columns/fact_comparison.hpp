#pragma once

// What a comparison means for one fact, such as one element of an array.

#include "search/text/columns/column_scan.hpp"
#include "search/text/columns/keyword_table.hpp"
#include "search/words/query_tree.hpp"

namespace troupe::search {

/// Returns whether a string can be compared with the value of a `!=` that is no time, and is another value. A
/// number without quotation marks differs from "21", but not from "n/a" or "20.0" if it is 20. Likewise
/// `true` differs only from "false".
bool differs_from_string(const query_node& node, std::string_view text);

/// Tests the facts of a column, a chunk at a time. The node and the keywords must outlive it.
class fact_comparison {
public:
  /// `op` takes the place of the node's own operator.
  fact_comparison(const query_node& node, query_node::comparison op, const keyword_table& keywords,
                  pace pacing);

  // Each says whether the comparison can hold for a fact of that type.
  bool takes_numbers() const;
  bool takes_booleans() const;
  bool takes_keywords() const;
  bool takes_long_strings() const;

  // Each returns a mask with bit i set if the comparison holds for fact i. Precondition: it takes that type.
  std::uint64_t bits(std::span<const double> numbers);
  std::uint64_t bits(std::span<const json_number> numbers);
  std::uint64_t bits(std::span<const std::uint8_t> booleans);
  std::uint64_t bits(std::span<const term_id> keywords);
  bool holds_for_string(std::string_view text) const;

private:
  bool holds_for_number(json_number number) const;

  const query_node& node_;
  query_node::comparison op_;
  const keyword_table& keywords_;
  pace pacing_;
  term_id spelt_;                    ///< the keyword that is spelt as the node's value, or none
  std::pair<double, double> bounds_; ///< of the numbers that pass; for `!=`, the one that does not
  /// Some results of holds_for_string(). Strings repeat, and reading one takes longer than looking it up.
  std::vector<std::pair<term_id, bool>> known_;
};

} // namespace troupe::search
