#pragma once

// What a caller learns of leases, and which of them it renews.

#include "actors/messages/storage_messages.hpp"
#include "storage/state/state_machine.hpp"

namespace troupe {

/// Answers a lease_query or lease_keys_query of a caller who is authorised for it. The leader does not know
/// the keys of leases, so at first it renews only the caller's own. If the caller may renew others too, the
/// result is the request that this node has to make in its place.
std::variant<query_result, refusal, renew_leases_request>
run_lease_query(const storage::state_machine& machine, const routed_query& q, std::int64_t log_time_ms);

} // namespace troupe
