#pragma once

// Which parts of a catalog a search concerns, and what each of them is asked.

#include "command/query.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/merged_search.hpp"

namespace troupe::search {

/// A part, and those of its keys that a search concerns.
struct selected_part {
  const catalog_part* in;
  key_ranges keys;
};

inline bool covers_prefix(const key_ranges& keys, const std::string& prefix) {
  return keys.covers(prefix, prefix_end(prefix));
}

/// Returns the readable keys that the prefix and the collection of a search allow. Returns nothing if the
/// caller sees no such collection.
std::optional<key_ranges> keys_of(const catalog& from, const search_request& request,
                                  const key_ranges* readable);
/// Returns the keys whose changes can change the hits of a search: those that it searches, the key of `like`,
/// and that of the synonyms if they apply.
key_ranges keys_read_by(const catalog& from, const search_request& request, const key_ranges& readable);
/// Returns the parts that the functions of catalog_search.hpp read for a search, if nothing changes before.
/// If some of them are lent, there may be more when those are back.
part_set parts_read_by(const catalog& from, const search_request& request, const key_ranges& readable);
/// Whether catalog::use(next), catalog::settle() and catalog::drop_vectors() leave these parts as they are. A
/// search that reads only them then finds the same if it is interrupted by such calls.
bool are_steady(const catalog& from, const part_set& parts, const collection_table& next);

/// Leaves out the keys that another part has taken over.
key_ranges without_hidden(const catalog& from, const catalog_part& in, key_ranges keys);
/// Returns the parts that have documents with some of these keys, ascending by prefix.
std::vector<selected_part> select_parts(const catalog& from, const key_ranges& keys);
/// Returns what one part is asked.
search_source source_of(const catalog& from, const catalog_part& in, const search_request& request,
                        const key_ranges* readable);
std::vector<search_source> sources_of(const catalog& from, const key_ranges& keys,
                                      const search_request& request, const key_ranges* readable);
/// Whether the query is for the model of this part. A part without an index finds nothing, and leaves a query
/// that does not fit its model to the cluster's.
bool takes_query(const catalog& from, const catalog_part& in, const search_request& request);
/// Returns the part in which all keys of the search would be.
const catalog_part& part_for(const catalog& from, const search_request& request);
search_result unknown_collection(const search_request& request);

} // namespace troupe::search
