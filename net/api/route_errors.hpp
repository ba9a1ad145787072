#pragma once

// What the row of a route says about its errors. net/api/openapi.cpp makes the lists in /openapi.json of it.

#include <array>
#include <cstdint>
#include <string_view>

namespace troupe::net {

/// Implies the errors that all routes of the kind have.
enum class route_kind : std::uint8_t {
  open,  ///< needs no token
  read,  ///< needs a token, and may time out
  write, ///< needs a token, and its outcome may be unknown
};

struct error_response {
  unsigned status = 0;        ///< 0: none
  std::string_view component; ///< of components/responses in net/api/openapi.json
};

struct route_errors {
  route_kind kind = route_kind::open;
  /// Those beyond what the kind, a body and an Idempotency-Key imply. One replaces an implied error that has
  /// its status.
  std::array<error_response, 8> own = {};
};

constexpr route_errors open_errors(auto... own) {
  return {route_kind::open, {own...}};
}
constexpr route_errors read_errors(auto... own) {
  return {route_kind::read, {own...}};
}
constexpr route_errors write_errors(auto... own) {
  return {route_kind::write, {own...}};
}

namespace errors {

inline constexpr error_response bad_request{400, "BadRequest"};
inline constexpr error_response bad_search{400, "BadSearch"};
inline constexpr error_response unauthenticated{401, "Unauthenticated"};
inline constexpr error_response forbidden{403, "Forbidden"};
inline constexpr error_response access_not_found{404, "AccessNotFound"};
inline constexpr error_response collection_not_found{404, "CollectionNotFound"};
inline constexpr error_response lease_not_found{404, "LeaseNotFound"};
inline constexpr error_response not_found{404, "NotFound"};
inline constexpr error_response not_possible{409, "NotPossible"};
inline constexpr error_response other_cluster{409, "OtherCluster"};
inline constexpr error_response compacted{410, "Compacted"};
inline constexpr error_response cursor_gone{410, "CursorGone"};
inline constexpr error_response watch_compacted{410, "WatchCompacted"};
inline constexpr error_response length_required{411, "LengthRequired"};
inline constexpr error_response precondition_failed{412, "PreconditionFailed"};
inline constexpr error_response too_large{413, "TooLarge"};
inline constexpr error_response uri_too_long{414, "UriTooLong"};
inline constexpr error_response unsupported_media_type{415, "UnsupportedMediaType"};
inline constexpr error_response foreign_host{421, "ForeignHost"};
inline constexpr error_response idempotency_conflict{422, "IdempotencyConflict"};
inline constexpr error_response too_many_guesses{429, "TooManyGuesses"};
inline constexpr error_response unavailable{503, "Unavailable"};
inline constexpr error_response index_behind{504, "IndexBehind"};
inline constexpr error_response outcome_unknown{504, "OutcomeUnknown"};
inline constexpr error_response timed_out{504, "TimedOut"};
inline constexpr error_response memory_full{507, "MemoryFull"};

} // namespace errors

} // namespace troupe::net
