#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

get_result apply_operation(write_transaction& txn, get_operation& op) {
  return {txn.value_for_result(op.key, txn.keys().find(op.key))};
}

} // namespace troupe::storage
