#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

delete_result apply_operation(write_transaction& txn, delete_operation& op) {
  return {txn.erase(op.key)};
}

} // namespace troupe::storage
