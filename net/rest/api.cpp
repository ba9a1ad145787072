#include "net/rest/api.hpp"

#include "base/ascii.hpp"
#include "formats/json/media_types.hpp"
#include "net/http/problems.hpp"
#include "net/http/request_checks.hpp"
#include "net/jwt/token_cache.hpp"
#include "net/rest/route_advice.hpp"
#include "net/rest/routes.hpp"
#include "net/secrets/secrets.hpp"

#include <strings.h>

#include <algorithm>

namespace troupe::net {

namespace {

/// Makes `/v1/kv/a/b` what `/v1/kv/a%2Fb` is. Empty segments, "." and ".." are bytes of the key like any
/// others.
void join_key_segments(http_target& target) {
  auto& path = target.segments;
  if (path.size() <= 3 || path[0] != "v1" || path[1] != "kv") return;
  for (auto& segment : std::span{path}.subspan(3))
    (path[2] += '/') += segment;
  path.resize(3);
}

/// Makes `/v1/kv?key=K` what `/v1/kv/K` is. A proxy that decodes the `%2F` in a path leaves a query alone.
void take_key_from_query(http_target& target) {
  auto& [path, parameters] = target;
  if (parameters.empty() || path.size() != 2 || path[0] != "v1" || path[1] != "kv") return;
  const auto is_key = [](auto& parameter) { return parameter.first == "key"; };
  if (std::ranges::count_if(parameters, is_key) != 1) return; // the route refuses a second one
  const auto key = std::ranges::find_if(parameters, is_key);
  path.push_back(std::move(key->second));
  parameters.erase(key);
}

/// RFC 6750, section 2.1. Other credentials may be meant for a proxy, and count as none. So may a token that
/// no node drew, but that of the first administrator can have any form.
credentials read_authorization(std::string_view header, signed_token_cache* signed_tokens) {
  constexpr std::string_view scheme = "Bearer ";
  if (header.size() < scheme.size() || ::strncasecmp(header.data(), scheme.data(), scheme.size()) != 0)
    return {};
  const auto token = trim(header.substr(scheme.size()));
  if (token.empty()) return {};
  auto from = credentials_of_header(token);
  if (signed_tokens != nullptr && from.maybe_for_proxy && looks_signed(token))
    from.jwt = signed_tokens->find(token, *from.token, from.unix_ms);
  return from;
}

/// Some HTTP libraries send such a body when they are given none.
bool says_nothing(std::string_view body) {
  const auto text = ascii::trimmed(body);
  if (text.starts_with('{')) return ascii::trimmed(text.substr(1)) == "}";
  return text.empty() || text == "null" || text == R"("")";
}

/// Refuses what may be meant to restrain a write, and what its route would not look at.
parsed<void> check_restraints(const route& by, const http_request& request) {
  if (by.method == http_method::get) return {};
  const bool of_keys = by.path.starts_with("/v1/kv");
  if (by.method == http_method::del && !says_nothing(request.body))
    return problem(problems::bad_body,
                   std::string{"a DELETE takes no body, and nothing was deleted"} +
                       (of_keys ? "; a filter or a dry run goes to POST /v1/search/delete, a list of keys to "
                                  "POST /v1/bulk, and the revision of one key into the header If-Match"
                                : ""));
  if (!of_keys && !by.path.ends_with("/{name}") && (request.if_match || request.if_none_match))
    return problem(problems::bad_header, "If-Match and If-None-Match belong to one key, user, role or "
                                         "collection; a transaction has compares for that");
  return {};
}

translation handled(const route& by, route_request& request) {
  translation out{by.family, by.handle(request)};
  if (!out.call || out.call->from.caller) return out;
  if (request.http.authorization)
    out.call->from = read_authorization(*request.http.authorization, request.options.signed_tokens.get());
  out.call->from.guard = request.http.guard;
  return out;
}

} // namespace

translation http_api::translate(http_request&& request, cluster_id cluster) const {
  if (request.repeated_header) return {route_family::unknown, repeated_header()};
  auto target = parse_target(request.target);
  if (!target) return {route_family::unknown, problem(problems::malformed_request, target.error().detail)};
  join_key_segments(*target);
  take_key_from_query(*target);
  const auto match = find_route(request.method, target->segments);
  if (request.sender != http_sender::own)
    if (auto allowed = check_sender(request, match.family); !allowed)
      return {match.family, std::move(allowed).response()};
  if (!match.found) return {match.family, no_route(match, target->segments)};
  if (request.cluster)
    if (auto same = check_cluster(*request.cluster, cluster); !same)
      return {match.family, std::move(same).response()};
  if (auto heeded = check_restraints(*match.found, request); !heeded)
    return {match.family, std::move(heeded).response()};
  route_request found{options_, request, *target};
  return handled(*match.found, found);
}

} // namespace troupe::net
