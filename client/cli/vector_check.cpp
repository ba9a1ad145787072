#include "client/cli/vector_check.hpp"

#include "command/vectors.hpp"
#include "net/json/text.hpp"

#include <span>
#include <string>

namespace troupe::client {

result<void> vector_check::check(const transaction& write) {
  if (auto fits = check(write.success); !fits) return fits;
  return check(write.failure);
}

result<void> vector_check::check(const std::vector<operation>& operations) {
  for (const auto& one : operations) {
    result<void> fits;
    if (const auto* nested = std::get_if<transaction>(&one)) fits = check(*nested);
    if (const auto* embedding = std::get_if<put_embedding_operation>(&one)) fits = check_one(*embedding);
    if (!fits) return fits;
  }
  return {};
}

result<void> vector_check::check_one(const put_embedding_operation& embedding) {
  if (!model_) {
    // A writer may lack the permission to read the status. Other failures meet the write, too.
    const auto status = client{options_.endpoints, options_.client}.status();
    model_ = status ? status->search : search_status{};
  }
  if (model_->client_dimension == 0) return {};
  const auto refused = [&](const error& why) {
    std::string detail = "key ";
    net::append_json_bytes(detail, embedding.key);
    return failure{failure_kind::invalid, detail + ": " + why.detail};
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
