#pragma once

// Counts the values of a field among some documents, for facets and for search_request::distinct.

#include "search/text/inverted_index.hpp"

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

/// Groups the documents `among` by their value in a field. Of several values the least of the first type
/// counts, wherever it stands in the array. The types are, in order: numbers, booleans, strings (by their
/// bytes). A document without a value is a group of its own. A string of more than keyword_bytes_max bytes
/// counts as no value.
class slot_groups {
public:
  slot_groups(const inverted_index& index, pace pacing, std::string_view field, const slot_set& among);

  /// Returns the number of groups.
  std::uint64_t count() const { return count_; }
  /// Returns the number of the slot's group, from 1 to count(). Precondition: the slot was among those
  /// grouped.
  std::uint32_t of(slot_t s) const { return groups_[s]; }

private:
  std::vector<std::uint32_t> groups_; ///< by slot
  std::uint32_t count_ = 0;
};

struct facet_counts {
  /// Most frequent first; ties by type (numbers, booleans, strings) and value.
  std::vector<facet_value> values;
  /// The least and the greatest number, whether listed in `values` or not. None if there is no number.
  std::optional<std::pair<json_number, json_number>> range;
};

/// Returns the `limit` most frequent values of a field among these slots, which must be live. With `groups`,
/// made from the same slots, a value counts once for each group that has it. The caller's `is_listed` gets
/// the text of a value and says whether to list it; an empty function lists all. Strings of more than
/// keyword_bytes_max bytes are not counted. A string that spells a number or boolean which is counted too, as
/// "20" does, counts as that value.
facet_counts count_facet(const inverted_index& index, pace pacing, std::string_view field,
                         const slot_set& among, std::size_t limit, const slot_groups* groups = nullptr,
                         const std::function<bool(std::string_view)>& is_listed = {});

} // namespace troupe::search
