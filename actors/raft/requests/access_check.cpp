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

} // namespace

std::optional<refusal> check_access(const storage::access_table& table, feature_level level, request& r) {
  if (r.from.maybe_for_proxy && !table.on_since()) r.from.token.reset();
  if (!r.from.token && !r.from.caller && r.from.guard.needs_token && !table.on_since())
    return refusal_by_guard(serves_only_own_machine);
  if (const auto& shown = r.from.token) {
    if (r.from.guard.refuses_credentials) return refusal_by_guard(credentials_need_tls);
    const auto* token = table.token(shown->id());
    if (!token || token->hash != *shown) return storage::unauthenticated(shown->id());
    const auto left_ms = token->expires_s * 1000 - r.from.unix_ms;
    if (left_ms <= 0)
      return refusal{refusal_kind::unauthenticated, 0, "the token expired at " + utc_text(token->expires_s)};
    if (left_ms < r.timeout_ms && shows_keys(r)) r.timeout_ms = static_cast<std::uint32_t>(left_ms);
    r.from.caller = shown->id();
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
