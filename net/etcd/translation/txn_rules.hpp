#pragma once

#include "net/etcd/translation/values.hpp"

namespace troupe::net::etcd {

/// Whether a branch puts a key twice, or puts and deletes it. troupe allows that; etcd does not.
bool writes_key_twice(const pb::TxnRequest& txn);

} // namespace troupe::net::etcd
