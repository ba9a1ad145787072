#pragma once

// Lists the values that a deletion or a patch by filter will change. Wherever the index may be incomplete or
// the filter may be a mistake, it refuses.

#include "search/engine/catalog.hpp"

namespace troupe::search {

/// Returns whether the parts with these keys match the table of collections, so that none awaits a rebuild.
bool is_settled_for(const catalog& from, const key_ranges& keys);
/// Returns one page of the values that pass the filter, in key order from search_request::matches_from, which
/// must be set. The cursor of the result is the key at which to go on, or empty at the end. A page ends where
/// the keys of another engine begin, so even an empty one may have a cursor.
///
/// The outcome is not_yet during a rebuild of these keys. It is bad_request unless the request is a text
/// search for `*` that is not paged, and its collection or prefix selects one range of readable keys that
/// does not end before `matches_from`. It is bad_request too if this node does not index all these values
/// completely, or if plan_change() refuses the filter. A change_check, which may refuse it too, runs only for
/// an empty `matches_from`. A null `readable` allows all keys.
search_result list_matches(const catalog& from, const search_request& request, const key_ranges* readable,
                           workspace& space);

} // namespace troupe::search
