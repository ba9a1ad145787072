#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

put_result apply_operation(write_transaction& txn, put_operation& op) {
  if (op.must_exist && !txn.require(op.key)) return {};
  if (!txn.admit(op.key, op.end)) return {};
  auto previous = op.previous ? txn.value_for_result(op.key, txn.keys().find(op.key)) : std::nullopt;
  return {txn.put(op.key, std::move(op.value), op.type, op.end, op.keep_vector), std::move(previous)};
}

} // namespace troupe::storage
