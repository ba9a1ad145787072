#include "storage/state/operations/operations.hpp"
#include "storage/state/transaction_scans.hpp"

namespace troupe::storage {

range_result apply_operation(write_transaction& txn, range_operation& op) {
  const auto& keys = txn.keys();
  work_budget all;
  range_operation_scan scan{op, {keys.oldest_readable(), keys.revision(), txn.writing()}};
  return scan.advance(keys, txn, all).value();
}

} // namespace troupe::storage
