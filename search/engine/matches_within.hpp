#pragma once

#include "search/engine/engine_indexes.hpp"
#include "search/text/index_view.hpp"

namespace troupe::search {

/// Returns the set of these documents, which may be in any order.
doc_set set_of_documents(std::vector<doc_id> listed, const corpus& docs);

/// Returns the visible slots that pass the filter: all that have one of these keys, and perhaps others. If
/// there are few such keys, the filter is tested on those alone.
slot_set matches_within(const engine_indexes& index, const index_view& view, analyzer& words,
                        const query_node& filter, const key_ranges& keys);

} // namespace troupe::search
