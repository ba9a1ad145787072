#pragma once

// Which model and which vector a search by meaning uses, and what its passages refer to.

#include "search/engine/catalog.hpp"
#include "search/engine/model_choice.hpp"

namespace troupe::search {

/// Chooses the model of a search by meaning. The result is valid until the catalog changes. Precondition: not
/// changes_model_for().
model_choice model_for(const catalog& from, const search_request& request, const key_ranges* readable);
/// Whether the search stays within a readable collection without vectors, or names an unknown one.
bool meets_no_vector(const catalog& from, const search_request& request, const key_ranges* readable);
/// Whether it needs vectors of keys whose engine still has their former model or embedded fields.
bool changes_model_for(const catalog& from, const search_request& request, const key_ranges& readable);
/// Returns the mean of the key's vectors. errc::not_found, with the same words for a key that is not readable
/// as for one that is missing.
result<std::vector<float>> vector_like(const catalog& from, const std::string& key,
                                       const key_ranges* readable);
/// Completes the passages of a hit from the value that it holds.
void add_passage_texts(const catalog& from, search_hit& hit, const pace& pacing = {});

} // namespace troupe::search
