#include "client/cli/vector_check.hpp"

#include "command/check_vectors.hpp"

namespace troupe::client {

result<void> vector_check::check(const transaction& write) {
  result<void> fits;
  any_operation(write, [&]<class Operation>(const Operation& one) {
    if constexpr (std::same_as<Operation, put_embedding_operation>) fits = check_one(one);
    return !fits;
  });
  return fits;
}

result<void> vector_check::check_one(put_embedding_operation embedding) {
  embedding.key.insert(0, prefix_);
  if (!model_) {
    // The listing comes first, because it waits until the node knows the model.
    if (const auto listed = store_.collections()) collections_ = collection_table::of_listing(*listed);
    // A writer may lack the permission to read the status. Other failures meet the write, too.
    const auto status = store_.status();
    model_.emplace();
    if (const auto* s = status ? &status->search : nullptr; s && s->client_dimension != 0)
      model_ = {embedding_provider::client, s->model, s->client_dimension,
                s->by_direction ? vector_metric::cosine : vector_metric::l2};
  }
  const auto fits = check_vectors(embedding, collections_.model_of(embedding.key, *model_));
  if (fits) return {};
  // A key that the caller cannot read may be in a collection that the listing lacks.
  if (const auto read = store_.get(embedding.key); read || read.error().kind != failure_kind::forbidden)
    return failure{failure_kind::invalid, fits.error().detail};
  model_.emplace();
  return {};
}

} // namespace troupe::client
