#pragma once

// A search by meaning uses one model, because the similarities of two cannot be compared.

#include "command/collection_table.hpp"
#include "search/engine/merged_search.hpp"

namespace troupe::search {

/// Returns the collection's own model, or else the cluster's. Here and below, a null collection stands for
/// the keys outside of collections.
inline const embedding_model& model_of(const collection* in, const embedding_model& of_cluster) {
  return policy_in(in).model(of_cluster);
}

/// The model of a search. `model` is set even beside a refusal, so check `refusal` first.
struct model_choice {
  const embedding_model* model = nullptr;    ///< points to the model of a collection or of the cluster
  std::optional<search_result> refusal = {}; ///< set if the search has to be refused
  std::string warning = {}; ///< names a collection whose vectors are not searched; may be empty
  /// The search has no vector to compare with, so that its query need not be embedded: it stays within a
  /// readable collection without vectors, or names an unknown collection. Only model_for() sets it.
  bool meets_no_vector = false;
};

/// Chooses the one model among the searched collections that fits the query: for a text, one that the nodes
/// run; for a vector, one of that dimension; for search_request::like, `of_like`, which is the model of that
/// key and otherwise null. Sets a refusal if different models fit, or none fits `like`. If no model fits
/// another query, it returns one anyway, so that the search fails with the usual message. Without a refusal,
/// it sets the warning if the model of some collection does not fit. Collections without vectors do not
/// count. Precondition: `searched` is not empty.
model_choice choose_model(const search_request& request, std::span<const collection* const> searched,
                          const embedding_model& of_cluster, const embedding_model* of_like);

/// Sets search_source::no_vectors in the sources whose model is not the chosen one. Does nothing if the first
/// source with the chosen model has no vector index. Precondition: some source has the chosen model.
void hide_other_vectors(std::span<search_source> sources, const embedding_model& chosen,
                        const embedding_model& of_cluster);

} // namespace troupe::search
