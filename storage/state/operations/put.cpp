#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

put_result apply_operation(write_transaction& txn, put_operation& op) {
  if (op.must_exist && !txn.require(op.key)) return {};
  if (op.end == key_end::kept() && !txn.require_expiry(op.key)) return {};
  if (!txn.admit(op.key, op.end)) return {};
  auto previous = op.previous ? txn.value_for_result(op.key, txn.keys().find(op.key)) : std::nullopt;
  const bool keeps_vector = txn.keeps_vector(op);
  const bool created = txn.put(op.key, std::move(op.value), op.type, op.end, keeps_vector);
  return {created, std::move(previous)};
}

} // namespace troupe::storage
