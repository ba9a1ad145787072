#include "base/deliberate_bug.hpp"
#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

namespace {

/// 0 for an absent key; nothing for a value that is no number.
std::optional<std::int64_t> number_in(const key_space& keys, std::string_view key, const version* v) {
  if (deliberately(bug::lose_increments) && keys.revision() > keys.compacted()) {
    const auto old = keys.get(key, keys.revision() - 1);
    return old ? counter_number(old->value.loaded().view()) : 0;
  }
  return v ? counter_number(v->value.loaded().view()) : 0;
}

} // namespace

increment_result apply_operation(write_transaction& txn, increment_operation& op) {
  if (!txn.admit(op.key, op.end)) return {};
  const auto* v = txn.keys().find(op.key);
  const auto number = number_in(txn.keys(), op.key, v);
  const auto sum = number ? add_to_counter(*number, op.by) : std::nullopt;
  if (!sum) {
    txn.refuse(number ? outcome::counter_overflow : outcome::not_a_number);
    return {};
  }
  txn.put(op.key, blob{std::to_string(*sum)}, v ? v->type() : media_type::json, op.end, true);
  return {*sum};
}

} // namespace troupe::storage
