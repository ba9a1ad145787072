#pragma once

// Decides which model and which vector a semantic or hybrid search uses, and fills in the texts of the
// passages that it finds. `readable` has the keys that the caller may read; null allows all.

#include "search/engine/catalog.hpp"
#include "search/engine/model_choice.hpp"

namespace troupe::search {

/// Chooses the model of a search, as choose_model() does. It is the cluster's for a text search, and if no
/// collection has its own. The result always has a model, which is valid until the catalog changes, so the
/// caller must check `refusal`: beside those of choose_model(), an unknown collection or a key of `like`
/// without a vector is refused, but only if some collection has its own model. A `warning` belongs in the
/// answer, and with `meets_no_vector` the query need not be embedded. Precondition: changes_model_for() is
/// false.
model_choice model_for(const catalog& from, const search_request& request, const key_ranges* readable);
/// Returns whether the collection or the prefix of the request confines it to a collection without vectors.
bool is_within_collection_without_vectors(const collection_table& table, const search_request& request);
/// Returns whether the search has to wait for a rebuild, because it needs vectors or passages of keys whose
/// engine still has their former model or embedded fields.
bool changes_model_for(const catalog& from, const search_request& request, const key_ranges& readable);
/// Returns the query vector for search_request::like: the mean of the key's vectors, or the first of them if
/// they cancel out under the cosine metric. errc::not_found: the key is not indexed, is not readable, or has
/// no vector. The first two have the same message, so that it reveals nothing.
result<std::vector<float>> vector_like(const catalog& from, const std::string& key,
                                       const key_ranges* readable);
/// Fills in the fields and texts of a hit's passages from the value that the hit holds; see
/// passages_with_text(). Passages of vectors that clients have supplied get no text. For the others, a value
/// that is a handle is loaded into the hit. Does nothing if the hit has no passages.
void add_passage_texts(const catalog& from, search_hit& hit, const pace& pacing = {});

} // namespace troupe::search
