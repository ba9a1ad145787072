#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

delete_result apply_operation(write_transaction& txn, delete_operation& op) {
  auto previous = op.previous ? txn.value_for_result(op.key, txn.keys().find(op.key)) : std::nullopt;
  return {txn.erase(op.key), std::move(previous)};
}

} // namespace troupe::storage
