#include "net/http/cors.hpp"

#include <algorithm>

namespace troupe::net {

bool cors_policy::allows(std::string_view origin) const {
  if (origin.empty()) return false;
  return std::ranges::any_of(
      origins, [&](const std::string& listed) { return listed == "*" ? access_control : listed == origin; });
}

void cors_policy::append_headers(std::string& out, std::string_view allowed) const {
  if (origins.empty()) return;
  // Also without an Origin, because a cache would otherwise give that answer to a page.
  out += "Vary: Origin\r\n";
  if (allowed.empty()) return;
  out += "Access-Control-Allow-Origin: ";
  out += allowed;
  out += "\r\nAccess-Control-Expose-Headers: Accept-Patch, Allow, Date, ETag, Idempotent-Replayed, Location, "
         "Retry-After, Troupe-Cluster-Id, Troupe-Lease, Troupe-Revision, Troupe-TTL-Ms, WWW-Authenticate\r\n";
}

http_response preflight_response() {
  // The asterisk is for headers that proxies and tracers want. It never covers Authorization.
  return {204,
          {},
          "Access-Control-Allow-Methods: GET, HEAD, PUT, POST, DELETE, PATCH\r\n"
          "Access-Control-Allow-Headers: Authorization, Content-Type, Idempotency-Key, If-Match, "
          "If-None-Match, Last-Event-ID, Troupe-Cluster-Id, *\r\n"
          "Access-Control-Max-Age: 600\r\n",
          {}};
}

} // namespace troupe::net
