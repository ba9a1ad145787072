#pragma once

// What each operation of command/operations does. An operation that refuses calls write_transaction::refuse;
// its result is not used then. It may move from `op`, except for the key.

#include "storage/state/write_transaction.hpp"

namespace troupe::storage {

put_result apply_operation(write_transaction& txn, put_operation& op);
delete_result apply_operation(write_transaction& txn, delete_operation& op);
get_result apply_operation(write_transaction& txn, get_operation& op);
put_embedding_result apply_operation(write_transaction& txn, put_embedding_operation& op);
increment_result apply_operation(write_transaction& txn, increment_operation& op);
delete_range_result apply_operation(write_transaction& txn, delete_range_operation& op);
touch_result apply_operation(write_transaction& txn, touch_operation& op);
range_result apply_operation(write_transaction& txn, range_operation& op);
transaction_result apply_operation(write_transaction& txn, transaction& nested);
merge_patch_result apply_operation(write_transaction& txn, merge_patch_operation& op);
json_patch_result apply_operation(write_transaction& txn, json_patch_operation& op);

/// By the state before the transaction. Meaningless if the budget is exceeded.
bool holds(const key_space& keys, const compare& c, scan_budget& budget);

/// Applies the whole transaction, or nothing of it. Precondition: the caller has the permissions.
command_result run_transaction(state_parts& state, transaction& t, const access_rights& rights);

} // namespace troupe::storage
