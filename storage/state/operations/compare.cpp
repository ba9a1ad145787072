#include "storage/state/operations/operations.hpp"
#include "storage/state/transaction_scans.hpp"

namespace troupe::storage {

bool holds(const key_space& keys, const compare& c, scan_budget& budget) {
  work_budget all;
  return compare_scan{c, keys.revision()}.advance(keys, budget, all).value();
}

} // namespace troupe::storage
