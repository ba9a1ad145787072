#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

touch_result apply_operation(write_transaction& txn, touch_operation& op) {
  if (op.must_exist && !txn.require(op.key)) return {};
  if (!txn.admit(op.key, op.end)) return {};
  const auto* v = txn.keys().find(op.key);
  if (!v) return {};
  auto previous = op.previous ? txn.value_for_result(op.key, v) : std::nullopt;
  txn.rewrite(op.key, *v, op.end);
  return {true, std::move(previous)};
}

} // namespace troupe::storage
