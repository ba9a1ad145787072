#pragma once

// Among many matches, the first ones of a sort are soon met in the ordered index of its field.

#include "search/text/columns/leading_slots.hpp"
#include "search/text/columns/sort_value.hpp"
#include "search/text/inverted_index.hpp"

namespace troupe::search {

/// Removes undecided slots that cannot be among the first by this field, if an ordered index tells that
/// faster than their values would. It gives up before it has cost as much as reading those. Strings count as
/// times. If the index is missing, it is added to `requests`, unless that is null. With `after`, the first
/// are those that follow that value; slots that are equal to it stay, and so may some that precede it.
void keep_first_by_order(const inverted_index& index, pace pacing, field_number f, bool descending,
                         slot_choice& choice, order_requests* requests, const sort_value* after = nullptr);

} // namespace troupe::search
