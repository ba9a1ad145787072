#include "net/rest/answer_renderer.hpp"

#include "net/http/problems.hpp"

namespace troupe::net {

namespace api {

http_response render_not_applied(const command_result& result) {
  switch (result.code) {
  case outcome::idempotency_conflict:
    return problem(problems::idempotency_conflict,
                   "this Idempotency-Key was already used for a different request");
  case outcome::idempotency_full:
    return unavailable(problems::idempotency_full,
                       "too many idempotency keys are remembered; nothing was applied", 10'000);
  case outcome::sessions_full:
  case outcome::too_many_outstanding:
    return unavailable(problems::overloaded, "too many sessions or requests are open; nothing was applied",
                       1'000);
  case outcome::tag_differs: return problem(problems::precondition_failed, refusal_text(result));
  case outcome::signing_key_unknown: return problem(problems::name_not_found, refusal_text(result));
  case outcome::signing_key_exists:
  case outcome::signing_keys_full: return problem(problems::not_possible, refusal_text(result));
  case outcome::not_a_number:
    return problem(problems::not_a_number,
                   "the value to increment is not a 64-bit integer; nothing was applied");
  case outcome::counter_overflow:
    return problem(problems::counter_overflow, "the sum does not fit 64 bits; nothing was applied");
  case outcome::range_too_large: return problem(problems::too_large, describe_range_too_large());
  case outcome::lease_unknown:
    return problem(problems::lease_unknown, "the lease does not exist, or has expired; nothing was applied");
  case outcome::lease_exists:
    return problem(problems::lease_exists, "a lease with this id already exists; nothing was applied");
  case outcome::lease_full:
    return problem(
        problems::lease_full,
        "the lease would exceed its limit of keys, or of bytes in their names; nothing was applied");
  case outcome::leases_full:
    return unavailable(problems::leases_full, "too many leases exist; nothing was applied", 10'000);
  case outcome::user_unknown:
  case outcome::role_unknown:
  case outcome::token_unknown: return problem(problems::name_not_found, describe_access_outcome(result.code));
  case outcome::role_in_use:
  case outcome::last_administrator:
  case outcome::access_full: return problem(problems::not_possible, describe_access_outcome(result.code));
  default: break;
  }
  if (const auto why = explain_refusal(result.code)) {
    const auto text = refusal_text(result);
    switch (why->what) {
    case refusal_explanation::kind::invalid: return problem(problems::bad_body, text);
    case refusal_explanation::kind::future:
    case refusal_explanation::kind::conflict: return problem(problems::not_possible, text);
    case refusal_explanation::kind::too_large: return problem(problems::too_large, text);
    case refusal_explanation::kind::compacted: return problem(problems::compacted, text);
    }
  }
  return problem(problems::internal, "the cluster did not understand the command; nothing was applied");
}

http_response render_unexpected_answer() {
  return problem(problems::internal, "the result does not match the request");
}

} // namespace api

} // namespace troupe::net
