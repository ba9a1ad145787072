#include "client/cli/vector_check.hpp"

#include "client/cli/loader.hpp"
#include "command/check_vectors.hpp"

namespace troupe::client {

result<void> vector_check::check(const transaction& write, bool may_drop) {
  result<void> fits;
  any_operation(write, [&]<class Operation>(const Operation& one) {
    if constexpr (std::same_as<Operation, put_embedding_operation>) fits = check_one(one, may_drop);
    return !fits;
  });
  return fits;
}

/// The caller may not be allowed to see the model. A node tells by refusing a put that would keep a vector.
result<void> vector_check::check_is_taken(const std::string& key) {
  const auto* in = collections_.of_key(key);
  if (taking_.contains(in)) return {};
  const auto tried = check_fits(
      store_, {put_operation{.key = key, .value = {}, .type = media_type::bytes, .keep_vector = true}}, {});
  if (!tried && tried.error().kind == failure_kind::invalid &&
      tried.error().detail.contains("client_vectors"))
    return failure{failure_kind::invalid, would_drop_vector(key).detail};
  // Other failures meet the write, too.
  taking_.insert(in);
  return {};
}

result<void> vector_check::check_one(put_embedding_operation embedding, bool may_drop) {
  expects_drops_ = expects_drops_ || may_drop;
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
  const auto& model = collections_.model_of(embedding.key, *model_);
  if (!may_drop && !model.clients_make_vectors()) return check_is_taken(embedding.key);
  const auto fits = check_vectors(embedding, model);
  if (fits) return {};
  // A key that the caller cannot read may be in a collection that the listing lacks.
  if (const auto read = store_.get(embedding.key); read || read.error().kind != failure_kind::forbidden)
    return failure{failure_kind::invalid, fits.error().detail};
  model_.emplace();
  return {};
}

} // namespace troupe::client
