#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

delete_range_result apply_operation(write_transaction& txn, delete_range_operation& op) {
  return {txn.erase_range(op.start, op.end)};
}

} // namespace troupe::storage
