#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

delete_range_result apply_operation(write_transaction& txn, delete_range_operation& op) {
  delete_range_result r;
  r.deleted = txn.erase_range(op.start, op.end, op.previous ? &r.previous : nullptr);
  return r;
}

} // namespace troupe::storage
