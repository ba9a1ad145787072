#pragma once

// The problems that routes report, besides those of the server (net/http/problem.hpp). docs/reference/http.md
// lists all.

#include "net/http/problem.hpp"

namespace troupe::net::problems {

inline constexpr problem_kind bad_parameter{400, "bad-parameter", "A query parameter is invalid"};
inline constexpr problem_kind bad_header{400, "bad-header", "A header is invalid"};
inline constexpr problem_kind bad_key{400, "bad-key", "The key is invalid"};
inline constexpr problem_kind malformed_json{400, "malformed-json", "The body is not valid JSON"};
inline constexpr problem_kind not_utf8{400, "not-utf8", "The text is not valid UTF-8"};
inline constexpr problem_kind bad_body{400, "bad-body", "The request body is invalid"};
inline constexpr problem_kind bad_file{400, "bad-file", "The file cannot be imported"};
inline constexpr problem_kind bad_search{400, "bad-search", "The search request is invalid"};
inline constexpr problem_kind search_off{400, "search-off", "The index is disabled on this node"};
inline constexpr problem_kind unauthenticated{401, "unauthenticated", "The request has no valid token"};
inline constexpr problem_kind forbidden{403, "forbidden", "Permission denied"};
inline constexpr problem_kind foreign_page{403, "foreign-page", "Cross-origin writes are not allowed"};
inline constexpr problem_kind no_such_route{404, "no-such-route", "There is no such route"};
inline constexpr problem_kind key_not_found{404, "key-not-found", "The key does not exist"};
inline constexpr problem_kind lease_not_found{404, "lease-not-found", "The lease does not exist"};
inline constexpr problem_kind name_not_found{404, "name-not-found",
                                             "The user, role, token or signing key does not exist"};
inline constexpr problem_kind collection_not_found{404, "collection-not-found",
                                                   "The collection does not exist"};
inline constexpr problem_kind method_not_allowed{405, "method-not-allowed", "The method is not allowed"};
inline constexpr problem_kind not_possible{409, "not-possible",
                                           "The state of the cluster does not allow this"};
inline constexpr problem_kind other_cluster{409, "other-cluster", "The request is meant for another cluster"};
inline constexpr problem_kind not_a_number{409, "not-a-number", "The value is not an integer"};
inline constexpr problem_kind counter_overflow{409, "counter-overflow", "The sum does not fit 64 bits"};
/// The same type as lease_not_found, for a write of a key that names the lease.
inline constexpr problem_kind lease_unknown{409, "lease-not-found", "The lease does not exist"};
inline constexpr problem_kind lease_exists{409, "lease-exists", "The lease id is in use"};
inline constexpr problem_kind lease_full{409, "lease-full", "The lease has no room for more keys"};
inline constexpr problem_kind compacted{410, "compacted", "The revision has been compacted"};
inline constexpr problem_kind cursor_gone{410, "cursor-gone", "The cursor has expired"};
inline constexpr problem_kind length_required{411, "length-required", "A body with a known length is needed"};
inline constexpr problem_kind precondition_failed{412, "precondition-failed", "The precondition failed"};
inline constexpr problem_kind uri_too_long{414, "uri-too-long", "The key is too long"};
inline constexpr problem_kind unsupported_media_type{415, "unsupported-media-type",
                                                     "The media type is not supported"};
inline constexpr problem_kind foreign_host{421, "foreign-host", "The host name is not allowed"};
inline constexpr problem_kind idempotency_conflict{422, "idempotency-conflict",
                                                   "The idempotency key was used for another request"};
inline constexpr problem_kind too_many_guesses{429, "too-many-guesses", "Too many logins have failed"};
inline constexpr problem_kind internal{500, "internal", "Internal error"};
inline constexpr problem_kind import_incomplete{500, "import-incomplete", "The import stopped midway"};
inline constexpr problem_kind change_incomplete{500, "change-incomplete",
                                                "The change by filter stopped midway"};
inline constexpr problem_kind no_leader{503, "no-leader", "The cluster has no leader at the moment"};
inline constexpr problem_kind stopping{503, "stopping", "The node is stopping"};
inline constexpr problem_kind disk_full{503, "disk-full", "The node has no space for writes"};
inline constexpr problem_kind idempotency_full{503, "idempotency-full",
                                               "Too many idempotency keys are remembered"};
inline constexpr problem_kind leases_full{503, "leases-full", "Too many leases exist"};
inline constexpr problem_kind not_ready{503, "not-ready", "The node is not ready"};
inline constexpr problem_kind memory_full{507, "memory-full",
                                          "The memory quota or a memory limit is reached"};
inline constexpr problem_kind timed_out{504, "timed-out", "The read timed out"};
inline constexpr problem_kind revision_not_reached{504, "revision-not-reached",
                                                   "This revision does not exist yet"};
inline constexpr problem_kind index_behind{504, "index-behind", "The index has not caught up"};
inline constexpr problem_kind outcome_unknown{504, "outcome-unknown",
                                              "The write may or may not have been applied"};

} // namespace troupe::net::problems
