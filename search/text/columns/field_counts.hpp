#pragma once

// Counts the values of a field among some documents, for facets and for search_request::distinct.

#include "search/text/inverted_index.hpp"

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

class slot_groups;

/// Some documents of one index. The functions below take those of several indexes, and count them as one.
struct counted_slots {
  const inverted_index* index;
  const slot_set* among; ///< live slots
  // These two are for count_facet().
  /// If set, a value counts once for each group that has it. All indexes need theirs from one call of
  /// slot_groups::of_all(), for the same slots.
  const slot_groups* groups = nullptr;
  std::function<bool(std::string_view)> is_listed = {}; ///< gets the text of a value; empty: all are listed
};

/// Groups documents by their value in a field. Of several values the least of the first type counts, wherever
/// it stands in the array. The types are, in order: numbers, booleans, keywords, long strings. A string that
/// spells a number or a boolean is in the group of that value. A document without a value is a group of its
/// own.
class slot_groups {
public:
  /// Returns the groups of each index. Equal values have the same number in all of them.
  static std::vector<slot_groups> of_all(std::span<const counted_slots> all, pace pacing,
                                         std::string_view field);

  /// Returns the number of groups in all indexes together.
  std::uint64_t count() const { return count_; }
  /// Returns the number of the slot's group, from 1 to count(). Precondition: the slot was among those
  /// grouped.
  std::uint32_t of(slot_t s) const { return groups_[among_.place_of(s)]; }

private:
  slot_set among_{0};
  std::vector<std::uint32_t> groups_; ///< by the place of the slot in `among_`
  std::uint32_t count_ = 0;
};

struct facet_counts {
  facet_result entries;
  /// Of all numbers in the field, whether listed or not. None if there is no number.
  std::optional<facet_range> numbers;
  std::string no_time = {}; ///< one of the strings that buckets of times have left out, if there are any
};

/// Returns the first entries of a facet: as many as it asks for, or fewer if they exceed
/// limits::search_answer_bytes_max. Values that are equal by its order and in their counts come by type
/// (numbers, booleans, strings) and value. A string that spells a number or boolean which is counted too, as
/// "20" does, counts as that value. It fails for an unknown zone, and where the figures would mislead.
/// Precondition: check_search() accepts the facet.
result<facet_counts> count_facet(std::span<const counted_slots> all, pace pacing, const facet_request& facet);

} // namespace troupe::search
