#pragma once

// Decides which parts of a catalog a search concerns, and what each of them is asked. `readable` has the keys
// that the caller may read; null allows all.

#include "command/query.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/merged_search.hpp"

namespace troupe::search {

/// A part, and those of its keys that a search concerns.
struct selected_part {
  const catalog_part* in;
  key_ranges keys;
};

/// Returns whether `keys` include every key with this prefix.
inline bool covers_prefix(const key_ranges& keys, const std::string& prefix) {
  return keys.covers(prefix, prefix_end(prefix));
}

/// Returns the readable keys that the prefix and the collection of a search allow. Returns nothing if the
/// search names a collection that does not exist, or in which the caller may read no key.
std::optional<key_ranges> keys_of(const catalog& from, const search_request& request,
                                  const key_ranges* readable);
/// Returns the keys whose changes can change the hits of a search: those that it searches, the key of `like`,
/// and that of the synonyms if they apply.
key_ranges keys_read_by(const catalog& from, const search_request& request, const key_ranges& readable);
/// Returns the parts that the functions of catalog_search.hpp would read for this search now. If some of them
/// are lent, the set may be incomplete: ask again when they are back.
part_set parts_read_by(const catalog& from, const search_request& request, const key_ranges& readable);
/// Returns whether catalog::use(next), catalog::settle() and catalog::drop_vectors() leave these parts as
/// they are. A search that reads only them then finds the same if it is interrupted by such calls. Returns
/// false whenever the set includes rest().
bool are_steady(const catalog& from, const part_set& parts, const collection_table& next);

/// Returns `keys` without those that the part may hold but must not show: keys that another part has taken
/// over, and keys that rest() is still being filled with.
key_ranges without_hidden(const catalog& from, const catalog_part& in, key_ranges keys);
/// Returns the parts whose engines have visible documents with some of these keys, ascending by prefix.
/// Precondition: no part that may have such keys is lent.
std::vector<selected_part> select_parts(const catalog& from, const key_ranges& keys);
/// Returns the parts of select_parts(). For a caller with a filter, it also returns those without documents,
/// because what depends on the result must not tell of values that fail the filter.
std::vector<const catalog_part*> searched_parts(const catalog& from, const search_request& request,
                                                const key_ranges& keys);
/// Adapts the request to one part. The name of the collection becomes a prefix, and the collection's field
/// weights apply unless the request names fields. The prefix and the readable keys are left out where they
/// exclude nothing of the part, which is much faster. Precondition: the part has an engine.
search_source source_of(const catalog& from, const catalog_part& in, const search_request& request,
                        const key_ranges* readable);
/// Returns source_of() for each of select_parts(). Each gets only its own share of search_request::keys.
std::vector<search_source> sources_of(const catalog& from, const key_ranges& keys,
                                      const search_request& request, const key_ranges* readable);
/// Returns whether the model of this part may be chosen for the query. That is always so if the part has an
/// engine. A part without one finds nothing, and leaves `like` and queries that do not fit its model to the
/// cluster's model.
bool takes_query(const catalog& from, const catalog_part& in, const search_request& request);
/// Returns the part around the collection or the prefix of the search, or rest() if that part does not take
/// the query (takes_query()).
const catalog_part& part_for(const catalog& from, const search_request& request);
/// Returns the refusal which says that the collection of the request does not exist.
search_result unknown_collection(const search_request& request);

} // namespace troupe::search
