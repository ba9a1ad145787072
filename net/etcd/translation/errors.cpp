#include "net/etcd/translation/errors.hpp"

#include "command/delete_range.hpp"

namespace troupe::net::etcd {

bool is_outage(const refusal& why) {
  using enum refusal_kind;
  return why.kind == no_leader || why.kind == overloaded || why.kind == outcome_unknown ||
         why.kind == timed_out || why.kind == not_ready;
}

rpc_status status_of(const refusal& why, const credentials& from) {
  switch (why.kind) {
  case refusal_kind::no_leader: return errors::no_leader;
  case refusal_kind::overloaded: return errors::too_many_requests;
  case refusal_kind::outcome_unknown:
  case refusal_kind::timed_out: return errors::timed_out;
  case refusal_kind::stopping: return errors::stopped;
  case refusal_kind::invalid: return {rpc_code::invalid_argument, why.detail};
  case refusal_kind::disk_full:
  case refusal_kind::memory_full: return errors::no_space;
  case refusal_kind::unauthenticated:
    if (from.token) return errors::invalid_token;
    // Not that error, at which Go's client tries its watch again without end.
    if (!from.certified_name.empty()) return {rpc_code::unauthenticated, why.detail};
    return errors::no_user;
  case refusal_kind::forbidden:
    return why.blames_connection ? rpc_status{rpc_code::permission_denied, why.detail} : errors::denied;
  case refusal_kind::not_possible:
  case refusal_kind::not_ready: break;
  }
  return {rpc_code::unavailable, why.detail};
}

rpc_status status_of(outcome code) {
  switch (code) {
  case outcome::revision_compacted: return errors::compacted;
  case outcome::revision_in_future: return errors::future_revision;
  case outcome::key_absent: return errors::key_not_found;
  case outcome::lease_unknown: return errors::lease_not_found;
  case outcome::lease_exists: return errors::lease_exists;
  case outcome::denied: return errors::denied;
  case outcome::user_exists: return errors::user_exists;
  case outcome::user_unknown: return errors::user_not_found;
  case outcome::role_exists: return errors::role_exists;
  case outcome::role_unknown: return errors::role_not_found;
  case outcome::role_not_granted: return errors::role_not_granted;
  case outcome::keys_not_granted: return errors::permission_not_granted;
  case outcome::last_administrator: return errors::invalid_auth_management;
  case outcome::access_full:
    return {rpc_code::resource_exhausted, std::string{describe_access_outcome(code)}};
  case outcome::proposal_forgotten: return errors::timed_out;
  case outcome::sessions_full: return errors::too_many_requests;
  case outcome::range_too_large: return {rpc_code::resource_exhausted, describe_range_too_large()};
  case outcome::lease_full:
    return {rpc_code::resource_exhausted, "a lease may have " + std::to_string(limits::lease_keys_max) +
                                              " keys, with " + std::to_string(limits::lease_bytes_max) +
                                              " bytes in their names; nothing was applied"};
  case outcome::leases_full:
    return {rpc_code::resource_exhausted, "there may be " + std::to_string(limits::leases_max) + " leases"};
  default: break;
  }
  if (const auto explained = explain_refusal(code))
    return {rpc_code::resource_exhausted, std::string{explained->text}};
  return {rpc_code::internal, "unexpected outcome " + std::to_string(static_cast<int>(code))};
}

rpc_status status_of(query_outcome code) {
  if (code == query_outcome::compacted) return errors::compacted;
  if (code == query_outcome::future) return errors::future_revision;
  return status_of(outcome::scan_too_large);
}

} // namespace troupe::net::etcd
