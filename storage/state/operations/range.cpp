#include "storage/state/operations/operations.hpp"
#include "storage/state/range_count.hpp"

namespace troupe::storage {

range_result apply_operation(write_transaction& txn, range_operation& op) {
  const auto& keys = txn.keys();
  if (op.at && (*op.at > keys.revision() || *op.at < keys.oldest_readable())) {
    txn.refuse(*op.at > keys.revision() ? outcome::revision_in_future : outcome::revision_compacted);
    return {};
  }
  const auto selected = select_range(keys, op, op.at.value_or(txn.writing()), txn.budget());
  range_result r{{}, selected.more};
  for (const auto& item : selected.items) {
    auto value = txn.value_for_result(item.key, item.value, !op.keys_only);
    if (!value) return {};
    r.items.push_back(*std::move(value));
  }
  if (!op.count) return r;
  const auto now = keys.count(op.start, op.end);
  r.count = now;
  // A count at a revision may walk the keys of now and of then. Whether it does differs between nodes.
  if (!op.at || !txn.budget().spend_keys(now)) return r;
  r.count = count_at(keys, op.start, op.end, *op.at);
  if (*r.count > now) txn.budget().spend_keys(*r.count - now);
  return r;
}

} // namespace troupe::storage
