#pragma once

#include "search/documents/pace.hpp"
#include "search/engine/catalog.hpp"

namespace troupe::search {

/// Describes the collection that `asked` names, or all of them, sorted by name. Leaves out those in which the
/// caller may read no key, unless `sees_all` is set. In either case counts, fields and the keys in rules
/// cover only what is `readable`. If fields are asked for and no collection is named,
/// collection_listing::other_keys describes the keys outside of collections.
collection_listing list_collections(const catalog& from, const collections_request& asked,
                                    const key_ranges& readable, bool sees_all, pace pacing = {});

/// Returns the parts that list_collections() reads.
part_set parts_listed_by(const catalog& from, const collections_request& asked);

} // namespace troupe::search
