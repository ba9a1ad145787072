#pragma once

// Searches of a catalog. These functions read only the parts that parts_read_by() names. Those without a
// comment are as in `engine`, for all keys.

#include "search/engine/catalog.hpp"

namespace troupe::search {

/// Its outcome may also be bad_request with the `part` "collection", "like" or "include_vectors".
search_result search_in(const catalog& from, const search_request& request,
                        const key_ranges* readable = nullptr, workspace* space = nullptr);
std::vector<mistyped_word> mistyped_words(const catalog& from, const search_request& request,
                                          const key_ranges* readable = nullptr, workspace* space = nullptr);
void add_highlights(const catalog& from, const search_request& request, search_hit& hit,
                    std::size_t& bytes_left, const key_ranges* readable = nullptr,
                    workspace* space = nullptr);
/// Whether the search concerns keys or points that were not indexed, and whose engine is not complete yet.
bool lacks_values_for(const catalog& from, const search_request& request, const key_ranges& readable);

} // namespace troupe::search
