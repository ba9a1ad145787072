#include "command/signed_token.hpp"

#include "base/utc_text.hpp"

namespace troupe {

namespace {

constexpr std::int64_t signed_life_ms_max = std::int64_t{24} * 3'600 * 1'000;
/// The clock of the signer may be ahead by so much.
constexpr std::int64_t clock_skew_ms = 60'000;

} // namespace

std::string_view to_string(signature_algorithm algorithm) {
  switch (algorithm) {
  case signature_algorithm::eddsa: return "EdDSA";
  case signature_algorithm::es256: return "ES256";
  case signature_algorithm::rs256: break;
  }
  return "RS256";
}

std::string token_claims::problem_at(std::int64_t unix_ms) const {
  if (!problem.empty()) return problem;
  if (expires_ms <= unix_ms) return "the token expired at " + utc_text(expires_ms / 1'000);
  if (expires_ms - unix_ms > signed_life_ms_max + clock_skew_ms)
    return "the token's exp is more than 24 hours ahead; it is a Unix time in seconds";
  if (not_before_ms - unix_ms > clock_skew_ms)
    return "the token is not valid before " + utc_text(not_before_ms / 1'000);
  return {};
}

} // namespace troupe
