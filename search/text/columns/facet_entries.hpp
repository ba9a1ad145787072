#pragma once

// The two kinds of entries that count_facet() lists.

#include "search/text/columns/calendar.hpp"
#include "search/text/columns/value_counts.hpp"

namespace troupe::search {

struct facet_entries {
  value_counts counts;
  /// The first ones in their order, without statistics, each with its number in `counts`.
  std::vector<std::pair<std::uint32_t, facet_value>> first = {};
  std::uint64_t total = 0; ///< the entries that could have been listed
  /// Of the field's numbers, if the counts were enough to tell it.
  std::optional<number_summary> numbers = {};
  // Buckets of times give one example each, if they have met such a string.
  std::string no_time = {}; ///< It is in no bucket.
  std::string moved_date =
      {}; ///< It has no time of day, and its midnight in UTC is on another day in the zone.
};

// facet_values.cpp
facet_entries value_entries(std::span<const counted_slots> all, pace pacing, const facet_request& facet);
// facet_buckets.cpp
facet_entries bucket_entries(std::span<const counted_slots> all, pace pacing, const facet_request& facet,
                             calendar zone);

} // namespace troupe::search
