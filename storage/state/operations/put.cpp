#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

put_result apply_operation(write_transaction& txn, put_operation& op) {
  if (!txn.admit(op.key, op.end)) return {};
  return {txn.put(op.key, std::move(op.value), op.type, op.end)};
}

} // namespace troupe::storage
