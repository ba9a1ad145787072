#pragma once

// Clients of etcd recognise errors by their text, so these match it to the letter. Only `busy`, `client_gone`
// and `log_in_again` are troupe's own.

#include "base/result.hpp"
#include "command/request.hpp"
#include "net/grpc/call.hpp"

namespace troupe::net::etcd {

struct known_error {
  rpc_code code;
  std::string_view text;

  operator rpc_status() const { return {code, std::string{text}}; } // NOLINT(google-explicit-constructor)
};

namespace errors {

using enum rpc_code;
inline constexpr known_error empty_key{invalid_argument, "etcdserver: key is not provided"};
inline constexpr known_error key_not_found{invalid_argument, "etcdserver: key not found"};
inline constexpr known_error value_provided{invalid_argument, "etcdserver: value is provided"};
inline constexpr known_error lease_provided{invalid_argument, "etcdserver: lease is provided"};
inline constexpr known_error duplicate_key{invalid_argument,
                                           "etcdserver: duplicate key given in txn request"};
inline constexpr known_error too_many_operations{invalid_argument,
                                                 "etcdserver: too many operations in txn request"};
inline constexpr known_error invalid_sort{invalid_argument, "etcdserver: invalid sort option"};
inline constexpr known_error request_too_large{invalid_argument, "etcdserver: request is too large"};
inline constexpr known_error compacted{out_of_range,
                                       "etcdserver: mvcc: required revision has been compacted"};
inline constexpr known_error future_revision{out_of_range,
                                             "etcdserver: mvcc: required revision is a future revision"};
inline constexpr known_error no_space{resource_exhausted, "etcdserver: mvcc: database space exceeded"};
inline constexpr known_error too_many_requests{resource_exhausted, "etcdserver: too many requests"};
/// Reports overload so that clients retry. They repeat a call after UNAVAILABLE, but not if it has the text
/// of too_many_requests.
inline constexpr known_error busy{unavailable, "this node is overloaded; try again"};
inline constexpr known_error client_gone{cancelled, "the client has closed its side of the connection"};
inline constexpr known_error lease_not_found{not_found, "etcdserver: requested lease not found"};
inline constexpr known_error lease_exists{failed_precondition, "etcdserver: lease already exists"};
inline constexpr known_error ttl_too_large{out_of_range, "etcdserver: too large lease TTL"};
inline constexpr known_error no_leader{unavailable, "etcdserver: no leader"};
inline constexpr known_error timed_out{unavailable, "etcdserver: request timed out"};
inline constexpr known_error stopped{unavailable, "etcdserver: server stopped"};
inline constexpr known_error bad_transferee{failed_precondition, "etcdserver: bad leader transferee"};
inline constexpr known_error no_user{invalid_argument, "etcdserver: user name is empty"};
inline constexpr known_error invalid_token{unauthenticated, "etcdserver: invalid auth token"};
inline constexpr known_error log_in_again{unavailable, "missing or invalid auth token; log in again"};
inline constexpr known_error denied{permission_denied, "etcdserver: permission denied"};
inline constexpr known_error auth_not_enabled{failed_precondition,
                                              "etcdserver: authentication is not enabled"};
inline constexpr known_error auth_failed{invalid_argument,
                                         "etcdserver: authentication failed, invalid user ID or password"};
inline constexpr known_error user_exists{failed_precondition, "etcdserver: user name already exists"};
inline constexpr known_error user_not_found{failed_precondition, "etcdserver: user name not found"};
inline constexpr known_error no_role{invalid_argument, "etcdserver: role name is empty"};
inline constexpr known_error role_exists{failed_precondition, "etcdserver: role name already exists"};
inline constexpr known_error role_not_found{failed_precondition, "etcdserver: role name not found"};
inline constexpr known_error role_not_granted{failed_precondition,
                                              "etcdserver: role is not granted to the user"};
inline constexpr known_error no_permission{invalid_argument, "etcdserver: permission not given"};
inline constexpr known_error permission_not_granted{failed_precondition,
                                                    "etcdserver: permission is not granted to the role"};
inline constexpr known_error no_root_user{failed_precondition, "etcdserver: root user does not exist"};
inline constexpr known_error no_root_role{failed_precondition,
                                          "etcdserver: root user does not have root role"};
inline constexpr known_error invalid_auth_management{invalid_argument, "etcdserver: invalid auth management"};
inline constexpr known_error session_expired{unknown, "mutex: session is expired"};
inline constexpr known_error not_elected{unknown, "election: not leader"};
inline constexpr known_error nobody_elected{unknown, "election: no leader"};
inline constexpr known_error leader_missing{unknown, "\"leader\" field must be provided"};

} // namespace errors

/// Thrown within a handler to end the call with this status: for a request that cannot be translated, or for
/// an answer of the node that is a failure. handler::guarded() catches it.
struct bad_request {
  rpc_status status;
};

/// Returns whether the refusal is no_leader, overloaded, not_ready, timed_out or outcome_unknown, so that the
/// same request may soon succeed at this node. After outcome_unknown a write may have been applied.
bool is_outage(const refusal& why);

/// Returns the status for a refusal: etcd's error, except that invalid, not_possible and not_ready carry
/// troupe's own `why.detail`. For an unauthenticated caller it depends on `from`, the request's credentials:
/// errors::invalid_token with a token, else `why.detail` with a certificate's name, else errors::no_user.
rpc_status status_of(const refusal& why, const credentials& from);
/// Returns etcd's error for the outcome of a command, or one with troupe's own text if etcd has none.
/// Precondition: the outcome is not a success.
rpc_status status_of(outcome code);
/// Does the same for the outcome of a read, with the same precondition.
rpc_status status_of(query_outcome code);

} // namespace troupe::net::etcd
