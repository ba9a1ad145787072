#pragma once

// etcd's requests as operations of a transaction, and their results as its responses. The translations check
// a request as etcd does, and throw bad_request.

#include "command/outcome.hpp"
#include "net/etcd/translation/values.hpp"

namespace troupe::net::etcd {

/// `compacted`: as etcd_context::compacted_by_client.
range_operation range_of(const pb::RangeRequest& asked, std::int64_t compacted);
put_operation put_of(const std::string& key, std::string_view value, std::int64_t lease);
operation operation_of(const pb::PutRequest& asked);
operation operation_of(const pb::DeleteRangeRequest& asked);
transaction transaction_of(const pb::TxnRequest& asked, std::int64_t compacted, std::size_t operations_max);
/// Holds if the key was created at this revision of etcd; 0: if it is absent.
compare created_at(const std::string& key, std::int64_t revision);

// All but the header of the response.
void fill(pb::RangeResponse& to, const pb::RangeRequest& asked, const operation_result& from);
void fill(pb::PutResponse& to, const operation_result& from);
void fill(pb::DeleteRangeResponse& to, const operation_result& from);
/// Precondition: the result is not `truncated`.
void fill(pb::TxnResponse& to, const pb::TxnRequest& asked, const command_result& from);

} // namespace troupe::net::etcd
