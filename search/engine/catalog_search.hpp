#pragma once

// Searches of a catalog. These functions read only the parts that parts_read_by() names. `readable` has the
// keys that the caller may read; null allows all. Without `space` they use a temporary workspace.

#include "search/engine/catalog.hpp"

namespace troupe::search {

/// Answers a search as engine::search() does, in all engines that have some of its keys, and merges their
/// hits. It looks up the vector for search_request::like itself, and passes a request with `matches_from` to
/// list_matches(). Beside the refusals of an engine, the outcome may be bad_request with the `part`
/// "collection", "like", "include_vectors", "near" or "box", with "mode" for a semantic search that names a
/// collection without vectors, or with "filter" if that is too long for so many engines.
search_result search_in(const catalog& from, const search_request& request,
                        const key_ranges* readable = nullptr, workspace* space = nullptr);
/// Returns the words of a plain query that are mistyped in every searched engine, in the order of the text.
/// The corrections are those of the first engine. Returns none without search_request::typos.
std::vector<mistyped_word> mistyped_words(const catalog& from, const search_request& request,
                                          const key_ranges* readable = nullptr, workspace* space = nullptr);
/// Fills in the highlights of a hit by engine::add_highlights() of the engine that owns its key, and reduces
/// `bytes_left`. Does nothing if that collection is not indexed, or if the request only browses().
void add_highlights(const catalog& from, const search_request& request, search_hit& hit,
                    std::size_t& bytes_left, const key_ranges* readable = nullptr,
                    workspace* space = nullptr);
/// Returns whether the engines that answer until a rebuild ends lack something that the search needs: the
/// values or vectors of a collection that had none indexed, geographic points, or the text index for rules
/// and boosts. With `matches_from`, any rebuild of its keys counts. Such a search waits, unless it is a stale
/// read.
bool lacks_values_for(const catalog& from, const search_request& request, const key_ranges& readable);

} // namespace troupe::search
