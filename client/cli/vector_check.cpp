#include "client/cli/vector_check.hpp"

#include "command/key_ranges.hpp"
#include "command/vectors.hpp"

#include <span>
#include <string>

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
  const auto refused = [&](const error& why) {
    return failure{failure_kind::invalid, "key " + quoted_key(embedding.key) + ": " + why.detail};
  };
  const auto dimension = dimension_of(embedding.vectors.view());
  const auto decoded = decode_vectors(embedding.vectors.view(), dimension);
  if (!decoded) return refused(decoded.error());
  for (std::span rest{decoded->vectors}; !rest.empty(); rest = rest.subspan(dimension))
    if (const auto fits =
            check_client_vector(rest.first(dimension), model_->client_dimension, model_->by_direction);
        !fits)
      return refused(fits.error());
  return {};
}

} // namespace troupe::client
