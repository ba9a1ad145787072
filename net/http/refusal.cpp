#include "net/http/refusal.hpp"

#include "command/access_advice.hpp"
#include "net/http/problems.hpp"

namespace troupe::net::api {

http_response render_refusal(const refusal& why) {
  switch (why.kind) {
  case refusal_kind::no_leader: return unavailable(problems::no_leader, why.detail, why.retry_after_ms);
  case refusal_kind::overloaded: return unavailable(problems::overloaded, why.detail, why.retry_after_ms);
  case refusal_kind::stopping: return unavailable(problems::stopping, why.detail, why.retry_after_ms);
  case refusal_kind::disk_full: return unavailable(problems::disk_full, why.detail, why.retry_after_ms);
  case refusal_kind::memory_full: return unavailable(problems::memory_full, why.detail, why.retry_after_ms);
  case refusal_kind::not_ready: return unavailable(problems::not_ready, why.detail, why.retry_after_ms);
  case refusal_kind::outcome_unknown: return problem(problems::outcome_unknown, why.detail);
  case refusal_kind::timed_out: return problem(problems::timed_out, why.detail);
  case refusal_kind::not_possible: return problem(problems::not_possible, why.detail);
  case refusal_kind::unauthenticated:
    return problem(
        problems::unauthenticated,
        why.detail +
            (why.detail == token_is_missing
                 ? R"(; send the header "Authorization: Bearer TOKEN", and get a token from POST /v1/login )"
                   R"(with {"user": NAME, "password": PASSWORD})"
                 : ""),
        "WWW-Authenticate: Bearer realm=\"troupe\"\r\n");
  case refusal_kind::forbidden: return problem(problems::forbidden, why.detail);
  case refusal_kind::invalid: break;
  }
  return problem(why.blames_body ? problems::bad_body : problems::bad_parameter, why.detail);
}

} // namespace troupe::net::api
