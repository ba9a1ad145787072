#pragma once

#include "net/etcd/translation/values.hpp"

namespace troupe::net::etcd {

/// Returns whether a branch, with its nested transactions, puts a key twice, or puts and deletes it. troupe
/// allows that; etcd does not. As in etcd, the deletion of a range without an upper bound conflicts with
/// nothing.
bool writes_key_twice(const pb::TxnRequest& txn);

} // namespace troupe::net::etcd
