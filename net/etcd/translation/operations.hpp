#pragma once

// etcd's requests as operations of a transaction, and their results as its responses. The translations check
// a request as etcd does, and throw bad_request.

#include "command/outcome.hpp"
#include "net/etcd/translation/values.hpp"

namespace troupe::net::etcd {

/// Translates a range request; the operation always counts the keys. With `count_only` it has the limit 0,
/// and neither sorts nor filters. `compacted` is etcd_context::compacted_by_client. A positive revision below
/// it is replaced by troupe's revision 0, so that the node refuses the read as compacted.
range_operation range_of(const pb::RangeRequest& asked, std::int64_t compacted);
/// Returns a put whose media type is derived from the value. The lease 0 means none, and a negative one
/// throws. The key is not checked.
put_operation put_of(const std::string& key, std::string_view value, std::int64_t lease);
/// Translates a put. With `ignore_value` it becomes a touch_operation.
operation operation_of(const pb::PutRequest& asked);
/// Translates a deletion of a range, or of one key if `range_end` is empty.
operation operation_of(const pb::DeleteRangeRequest& asked);
/// Translates a transaction. `operations_max` bounds each of its three lists; a nested transaction gets what
/// the longest list of its parent leaves. Also throws if it is nested more than 30 deep or writes_key_twice()
/// holds. `compacted` is as for range_of(). A range request with neither `range_end` nor a revision becomes a
/// get_operation.
transaction transaction_of(const pb::TxnRequest& asked, std::int64_t compacted, std::size_t operations_max);
/// Returns a comparison that holds if the key was created at `revision`, in etcd's numbering. With 0 it holds
/// if the key is absent.
compare created_at(const std::string& key, std::int64_t revision);

// These fill a response, except for its header. `from` must be the result of the translated request.

/// Adds the keys of a range_result or a get_result, and sets `count` and `more`. To a get_result it applies
/// `count_only`, `keys_only` and the revision filters of `asked`; a key that is filtered out still counts.
void fill(pb::RangeResponse& to, const pb::RangeRequest& asked, const operation_result& from);
/// Sets `prev_kv` if the result of the put or touch has a previous value, and otherwise does nothing.
void fill(pb::PutResponse& to, const operation_result& from);
/// Sets the number of deleted keys, and adds the previous values that the result has.
void fill(pb::DeleteRangeResponse& to, const operation_result& from);
/// Sets `succeeded`, and adds a response for each operation of the branch that ran. The header of each has
/// only the revision after its operation; that of a nested transaction is empty. Precondition: the result is
/// not `truncated`.
void fill(pb::TxnResponse& to, const pb::TxnRequest& asked, const command_result& from);

} // namespace troupe::net::etcd
