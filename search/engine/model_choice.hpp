#pragma once

// A search by meaning uses one model, because the similarities of two cannot be compared.

#include "command/collection_table.hpp"
#include "search/engine/merged_search.hpp"

namespace troupe::search {

/// Null stands for the keys outside of collections, here and below.
inline const embedding_model& model_of(const collection* in, const embedding_model& of_cluster) {
  return policy_in(in).model(of_cluster);
}

struct model_choice {
  const embedding_model* model = nullptr;
  std::optional<search_result> refusal = {};
  std::string warning = {}; ///< of vectors that are left out
};

/// The only model of these collections that fits the query. If none does, one for which the search fails in
/// the usual way. `of_like`: the model of search_request::like. Precondition: `searched` is not empty.
model_choice choose_model(const search_request& request, std::span<const collection* const> searched,
                          const embedding_model& of_cluster, const embedding_model* of_like);

/// Sets search_source::no_vectors in those with another model.
void hide_other_vectors(std::span<search_source> sources, const embedding_model& chosen,
                        const embedding_model& of_cluster);

} // namespace troupe::search
