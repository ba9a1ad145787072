#pragma once

#include "net/etcd/translation/values.hpp"

namespace troupe::net::etcd {

/// Returns whether a branch, with its nested transactions, puts a key twice, or puts and deletes it. troupe
/// allows that; etcd does not. As in etcd, the deletion of a range without an upper bound conflicts with
/// nothing. Nor does a deletion in a nested transaction conflict with a put in an earlier nested transaction
/// of the same branch.
bool writes_key_twice(const pb::TxnRequest& txn);

} // namespace troupe::net::etcd
