#pragma once

#include "search/documents/pace.hpp"
#include "search/engine/catalog.hpp"

namespace troupe::search {

/// Describes the collections of which the caller may read a key, or with `sees_all` all of them.
collection_listing list_collections(const catalog& from, const collections_request& asked,
                                    const key_ranges& readable, bool sees_all, pace pacing = {});

/// Returns the parts that list_collections() reads.
part_set parts_listed_by(const catalog& from, const collections_request& asked);

} // namespace troupe::search
