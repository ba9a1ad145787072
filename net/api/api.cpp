#include "net/api/api.hpp"

#include "net/api/problems.hpp"
#include "net/api/routes.hpp"
#include "net/json/media_types.hpp"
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

http_response no_route(const route_match& match) {
  if (!match.allow.empty())
    return problem(problems::method_not_allowed, "this path supports " + match.allow,
                   "Allow: " + match.allow + "\r\n");
  return problem(problems::no_such_route, "the routes of this node are listed in /openapi.json");
}

/// Refuses requests that a browser may have sent for a page of another site (net/http/hosts.hpp).
parsed<void> check_sender(const http_request& request, route_family family) {
  if (request.sender == http_sender::foreign_host) {
    // Health probes may use any name that a load balancer has for the node, and their answers contain no
    // data.
    if (family == route_family::health) return {};
    return problem(problems::foreign_host,
                   "this node is not known as " + request.foreign.value_or("") +
                       "; if it should be, add that name to hosts in [http] of the configuration file");
  }
  // A page cannot read the answer to a request that it sends to another site, so reads are harmless.
  if (is_safe(request.method)) return {};
  const std::string remedy = "; to allow the page, add its origin to cors_origins in [http] of the "
                             "configuration file (* counts only with access control on)";
  if (request.sender == http_sender::foreign_site)
    return problem(problems::foreign_page,
                   "a browser sent this for a page of another site (Sec-Fetch-Site)" + remedy);
  return problem(problems::foreign_page, "a browser sent this for a page of " + request.foreign.value_or("") +
                                             ", which is not this host" + remedy +
                                             "; if a proxy has that name, add it to hosts in [http]");
}

/// Revisions and lease ids mean nothing in another cluster, such as one that was created at the same address.
parsed<void> check_cluster(std::string_view header, cluster_id own) {
  cluster_id named;
  if (!parse_hex128(header, named.high, named.low))
    return problem(problems::bad_header, "Troupe-Cluster-Id must be 32 lower-case hexadecimal digits");
  // The request must not wait for the cluster to form, which may give it another id.
  if (!own) return unavailable(problems::not_ready, "this node does not belong to a cluster yet", 1'000);
  if (named == own) return {};
  return problem(problems::other_cluster, "this node belongs to the cluster " + own.to_string() +
                                              ", not to " + named.to_string() + "; nothing was done");
}

/// RFC 6750, section 2.1. Other credentials may be meant for a proxy, and count as none. So may a token that
/// no node drew, but that of the first administrator can have any form.
credentials read_authorization(std::string_view header) {
  constexpr std::string_view scheme = "Bearer ";
  if (header.size() < scheme.size() || ::strncasecmp(header.data(), scheme.data(), scheme.size()) != 0)
    return {};
  const auto token = trim(header.substr(scheme.size()));
  if (token.empty()) return {};
  return credentials_of_header(token);
}

translation handled(const route& by, route_request& request) {
  translation out{by.family, by.handle(request)};
  if (out.call && request.http.authorization && !out.call->from.caller)
    out.call->from = read_authorization(*request.http.authorization);
  return out;
}

http_response repeated_header() {
  return problem(problems::bad_header, "a header that may appear only once is repeated");
}

} // namespace

parsed<void> check_request(const http_request& request, route_family family, cluster_id cluster) {
  if (request.repeated_header) return repeated_header();
  if (request.sender != http_sender::own)
    if (auto allowed = check_sender(request, family); !allowed) return allowed;
  if (request.cluster) return check_cluster(*request.cluster, cluster);
  return {};
}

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
  if (!match.found) return {match.family, no_route(match)};
  if (request.cluster)
    if (auto same = check_cluster(*request.cluster, cluster); !same)
      return {match.family, std::move(same).response()};
  route_request found{options_, request, *target};
  return handled(*match.found, found);
}

} // namespace troupe::net
