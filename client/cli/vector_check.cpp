#include "client/cli/vector_check.hpp"

#include "formats/json/dump_line.hpp"

namespace troupe::client {

result<void> vector_check::check(const transaction& write) {
  result<void> fits;
  any_operation(write, [&]<class Operation>(const Operation& one) {
    if constexpr (std::same_as<Operation, put_embedding_operation>) fits = check_one(one);
    return !fits;
  });
  return fits;
}

result<void> vector_check::check_one(const put_embedding_operation& embedding) {
  if (!model_) {
    // A writer may lack the permission to read the status. Other failures meet the write, too.
    const auto status = store_.status();
    model_ = status ? status->search : search_status{};
  }
  if (model_->client_dimension == 0) return {};
  const auto fits = net::check_client_vectors(embedding, model_->client_dimension, model_->by_direction);
  if (!fits) return failure{failure_kind::invalid, fits.error().detail};
  return {};
}

} // namespace troupe::client
