#pragma once

// Counts the values of a field among some documents: for facets, and for one hit of each value.

#include "search/text/inverted_index.hpp"

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

/// Some documents, grouped by their value in a field. Of several values the first one counts. A document
/// without a value is a group of its own.
class slot_groups {
public:
  slot_groups(const inverted_index& index, pace pacing, std::string_view field, const slot_set& among);

  std::uint64_t count() const { return count_; }
  /// From 1 to count(). Precondition: the slot is one of those that were grouped.
  std::uint32_t of(slot_t s) const { return groups_[s]; }

private:
  std::vector<std::uint32_t> groups_; ///< by slot
  std::uint32_t count_ = 0;
};

struct facet_counts {
  /// Most frequent first; ties by type (numbers, booleans, strings) and value.
  std::vector<facet_value> values;
  std::optional<std::pair<json_number, json_number>>
      range; ///< the least and the greatest number, listed or not
};

/// `among` are live slots. With `groups`, which are of these slots, a value counts once in each group.
/// `is_listed`: is asked with the text of a value; empty: all are.
facet_counts count_facet(const inverted_index& index, pace pacing, std::string_view field,
                         const slot_set& among, std::size_t limit, const slot_groups* groups = nullptr,
                         const std::function<bool(std::string_view)>& is_listed = {});

} // namespace troupe::search
