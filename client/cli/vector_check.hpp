#pragma once

// Refuses the vectors of a write that the cluster could not use. Unlike a node, it can do so before an import
// has written anything, and it also refuses zeros where directions are compared.

#include "client/cli/commands.hpp"
#include "command/collection_table.hpp"

#include <optional>

namespace troupe::client {

class vector_check {
public:
  /// Asks the cluster at the first vector. All vectors pass if it does not tell the caller its model.
  /// `prefix`: is yet to be put before the keys.
  explicit vector_check(client& store, std::string prefix = {}) : store_(store), prefix_(std::move(prefix)) {}

  result<void> check(const transaction& write);

private:
  result<void> check_one(put_embedding_operation embedding);

  client& store_;
  std::string prefix_;
  std::optional<embedding_model> model_; ///< of the cluster
  collection_table collections_;
};

} // namespace troupe::client
