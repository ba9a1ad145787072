#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

put_result apply_operation(write_transaction& txn, put_operation& op) {
  if (op.must_exist && !txn.require(op.key)) return {};
  if (!txn.admit(op.key, op.end)) return {};
  auto previous = op.previous ? txn.value_for_result(op.key, txn.keys().find(op.key)) : std::nullopt;
  const bool created = txn.put(op.key, std::move(op.value), op.type, op.end, op.keep_vector);
  if (created && op.end == key_end::kept())
    txn.warn(op.key, "the key " + quoted_key(op.key) +
                         " did not exist, so it had no TTL to keep and never expires; to leave an expired "
                         "key deleted, write with If-Match or --if-revision");
  return {created, std::move(previous)};
}

} // namespace troupe::storage
