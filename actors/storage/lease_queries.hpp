#pragma once

// What a caller learns of leases, and which of them it renews.

#include "actors/messages/storage_messages.hpp"
#include "storage/state/state_machine.hpp"

namespace troupe {

/// Answers a lease_query or lease_keys_query of a caller who is authorised for it. Leases that the caller may
/// not use are left out, unless local_options::sees_foreign_leases is set: then a read that names them shows
/// them, and a renewal is refused. It also refuses to list the keys of a lease unless the caller may read
/// them all. The leader does not know the keys of leases, so at first it renews only the caller's own. If a
/// renewal names others that the caller may use, the result is the request that this node has to make as a
/// member. This function renews nothing itself.
std::variant<query_result, refusal, renew_leases_request>
run_lease_query(const storage::state_machine& machine, const routed_query& q, std::int64_t log_time_ms);

} // namespace troupe
