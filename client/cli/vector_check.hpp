#pragma once

// Refuses the vectors of a write that the cluster could not use. Unlike a node, it can do so before an import
// has written anything, and it also refuses zeros where directions are compared.

#include "client/cli/commands.hpp"
#include "command/collection_table.hpp"

#include <optional>
#include <set>

namespace troupe::client {

class vector_check {
public:
  /// Asks the cluster at the first vector. All vectors pass if it does not tell the caller its model.
  /// `prefix`: is yet to be put before the keys.
  explicit vector_check(client& store, std::string prefix = {}) : store_(store), prefix_(std::move(prefix)) {}

  /// Without `may_drop` it also refuses a vector that its key would not take.
  result<void> check(const transaction& write, bool may_drop);
  /// Whether a write that has passed may lose a vector.
  bool expects_drops() const { return expects_drops_; }

private:
  result<void> check_one(put_embedding_operation embedding, bool may_drop);
  result<void> check_is_taken(const std::string& key);

  client& store_;
  std::string prefix_;
  std::optional<embedding_model> model_; ///< of the cluster
  collection_table collections_;
  std::set<const collection*> taking_; ///< A node has said so of one of their keys. Null: the keys outside.
  bool expects_drops_ = false;
};

} // namespace troupe::client
