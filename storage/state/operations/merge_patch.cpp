#include "command/json_merge.hpp"
#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

merge_patch_result apply_operation(write_transaction& txn, merge_patch_operation& op) {
  const auto* before = txn.keys().find(op.key);
  if (before && !txn.budget().spend_bytes(before->value.size())) return {};
  const auto former = before ? before->value.loaded() : blob{};
  const auto merged = merge_json(before ? former.view() : "null", op.patch.view(), op.value_bytes_max);
  if (!txn.budget().spend_bytes(merged.bytes.size())) return {};
  if (merged.code != outcome::applied) {
    txn.refuse(merged.code);
    return {};
  }
  if (!merged.misfit.empty() && txn.level() >= levels::lossless_writes) {
    txn.refuse(outcome::patch_misfits, "for the key " + quoted_key(op.key) + ", " + merged.misfit);
    return {};
  }
  return {txn.put(op.key, blob{merged.bytes}, before ? before->type() : media_type::json, key_end::kept(),
                  true, merged.has_same_strings)};
}

} // namespace troupe::storage
