#pragma once

// Orders documents by the values of a field. Of several values of a document the one that comes first counts.

#include "search/text/columns/collation.hpp"
#include "search/text/columns/leading_slots.hpp"
#include "search/text/columns/sort_value.hpp"
#include "search/text/inverted_index.hpp"

namespace troupe::search {

/// Decides as much of the choice as this key can, in one pass over the field's columns. `alphabet`:
/// null orders strings by their bytes.
void narrow_by_field(const inverted_index& index, pace pacing, const sort_key& key, slot_choice& choice,
                     const collation* alphabet);

sort_value sort_value_of(const inverted_index& index, pace pacing, const sort_key& key, slot_t s,
                         const collation* alphabet = nullptr);

} // namespace troupe::search
