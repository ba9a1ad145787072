#pragma once

// Orders documents by the values of a field. If a document has several, the one that sorts first counts.
// `key.field` is always taken for a JSON field, so the caller handles sorting by score, revision or distance.

#include "search/text/columns/collation.hpp"
#include "search/text/columns/leading_slots.hpp"
#include "search/text/columns/sort_value.hpp"
#include "search/text/inverted_index.hpp"

namespace troupe::search {

/// How the strings of a field are ordered.
struct string_order {
  const collation* alphabet = nullptr; ///< null: by sortable_text()
  bool numerals_are_numbers = false;
};

/// Applies one sort key to `choice`: moves the slots that are certainly among the first to `chosen`, lowers
/// `wanted` by their number, and drops those that certainly are not. Ties stay undecided for the next key. In
/// either direction numbers come first, then booleans, strings, and documents without a value. Takes one pass
/// over the field's columns, or less with an ordered index (ordered_walk.hpp). Precondition: `choice.wanted`
/// is not 0.
void narrow_by_field(const inverted_index& index, pace pacing, const sort_key& key, slot_choice& choice,
                     string_order strings, order_requests* requests = nullptr);

/// Removes the undecided slots that do not come after `bound` by this key, and returns those of them that are
/// equal to it. It may also remove slots that cannot be among the first `choice.wanted` after it.
slot_set remove_up_to(const inverted_index& index, pace pacing, const sort_key& key, const sort_value& bound,
                      slot_choice& choice, string_order strings, order_requests* requests = nullptr);

/// Returns the value by which this key sorts the document, of kind `none` if it has none in the field.
sort_value sort_value_of(const inverted_index& index, pace pacing, const sort_key& key, slot_t s,
                         string_order strings = {});

} // namespace troupe::search
