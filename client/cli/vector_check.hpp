#pragma once

// Refuses the vectors of a write that the cluster could not use. A node itself stores such a value without
// its vector, since the model may change while a write is under way.

#include "client/cli/commands.hpp"

#include <optional>
#include <vector>

namespace troupe::client {

class vector_check {
public:
  /// Asks the cluster at the first vector. All vectors pass if it does not tell the caller its model.
  explicit vector_check(const cli_options& o) : options_(o) {}

  result<void> check(const transaction& write);
  result<void> check(const std::vector<operation>& operations);

private:
  result<void> check_one(const put_embedding_operation& embedding);

  const cli_options& options_;
  std::optional<search_status> model_;
};

} // namespace troupe::client
