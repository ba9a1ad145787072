#include "command/json_patch.hpp"

#include "command/key_ranges.hpp"
#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

json_patch_result apply_operation(write_transaction& txn, json_patch_operation& op) {
  const auto refuse = [&](outcome why, const std::string& cause) {
    txn.refuse(why, "the key " + quoted_key(op.key) + (cause.empty() ? "" : ", " + cause));
    return json_patch_result{};
  };
  const auto steps = read_json_patch(op.patch.view());
  if (!steps) return refuse(outcome::bad_json_patch, steps.error().detail);
  const auto* before = txn.keys().find(op.key);
  if (before == nullptr) return refuse(outcome::key_absent, {});
  const auto former = before->value.loaded();
  const auto patched = patch_json(former.view(), *steps, op.value_bytes_max, txn.level());
  txn.budget().spend_bytes(patched.work);
  if (patched.code != outcome::applied) return refuse(patched.code, patched.cause);
  txn.put(op.key, blob{patched.bytes}, before->type(), key_end::kept(), true, patched.has_same_strings);
  return {};
}

} // namespace troupe::storage
