#include "actors/raft/requests/access_check.hpp"

#include "actors/raft/requests/refusals.hpp"
#include "base/utc_text.hpp"
#include "command/access_advice.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

namespace {

std::optional<refusal> find_certified(const storage::access_table& table, credentials& from) {
  const auto name = from.certified_name.view();
  const auto found = table.certified_caller(name);
  from.caller = found.value_or(anonymous_caller);
  if (found || !table.on_since()) return std::nullopt;
  return refusal{refusal_kind::unauthenticated, 0,
                 "the certificate names " + quoted_key(name) + ", and there is no such user"};
}

/// Returns the Unix time in milliseconds at which the token ends, and sets `from.caller`.
std::variant<std::int64_t, refusal> find_signed(const storage::access_table& table, credentials& from) {
  const auto& token = *from.jwt;
  if (auto problem = token.claims.problem_at(from.unix_ms); !problem.empty()) {
    // The log then shows whose token it claims to be.
    if (!token.claims.subject.empty()) problem += " (its sub is " + quoted_key(token.claims.subject) + ")";
    return refusal{refusal_kind::unauthenticated, 0, std::move(problem)};
  }
  const auto key = key_named_by(table, from);
  if (!key) return storage::unauthenticated({signed_caller, from.jwt});
  if (!token.is_signed_by(*key).value_or(false))
    return refusal{refusal_kind::unauthenticated, 0, token.mismatch_with(*key)};
  from.caller = signed_caller;
  return token.claims.expires_ms;
}

/// The same for any token. That of the first administrator may look like a signed one.
std::variant<std::int64_t, refusal> find_token(const storage::access_table& table, credentials& from) {
  const auto& shown = *from.token;
  const auto* token = table.token(shown.id());
  if (!token || token->hash != shown) {
    if (from.jwt) return find_signed(table, from);
    return storage::unauthenticated(shown.id());
  }
  if (token->expires_s * 1000 <= from.unix_ms)
    return refusal{refusal_kind::unauthenticated, 0, "the token expired at " + utc_text(token->expires_s)};
  from.caller = shown.id();
  return token->expires_s * 1000;
}

} // namespace

shared_signing_key key_named_by(const storage::access_table& table, const credentials& from) {
  return from.jwt ? table.signing_key_of(from.jwt->claims.user, from.jwt->claims.key_id) : nullptr;
}

std::optional<party_id> party_of(const storage::access_table& table, const credentials& from) {
  request own{.body = access_request{.own = true}, .from = from};
  if (check_access(table, feature_level_newest, own)) return std::nullopt;
  return table.rights_of(own.from.who())->party();
}

std::optional<refusal> check_access(const storage::access_table& table, feature_level level, request& r) {
  if (r.from.maybe_for_proxy && !table.on_since() && r.from.caller != signed_caller &&
      !key_named_by(table, r.from)) {
    r.from.token.reset();
    r.from.jwt.reset();
  }
  if (!r.from.token && !r.from.caller && r.from.guard.needs_token && !table.on_since())
    return refusal_by_guard(serves_only_own_machine);
  if (r.from.token) {
    if (r.from.guard.refuses_credentials) return refusal_by_guard(credentials_need_tls);
    auto ends = find_token(table, r.from);
    if (auto* why = std::get_if<refusal>(&ends)) return std::move(*why);
    const auto left_ms = std::get<std::int64_t>(ends) - r.from.unix_ms;
    if (left_ms < r.timeout_ms && shows_keys(r)) r.timeout_ms = static_cast<std::uint32_t>(left_ms);
  } else if (!r.from.certified_name.empty()) {
    if (auto why = find_certified(table, r.from)) return why;
  }
  return storage::authorize(table, r, level);
}

bool shows_keys(const request& r) {
  if (std::holds_alternative<write_request>(r.body)) return r.local.without_leader;
  return std::holds_alternative<read_request>(r.body) || std::holds_alternative<search_request>(r.body) ||
         std::holds_alternative<watch_request>(r.body);
}

} // namespace troupe
