#include "net/http/request_checks.hpp"

#include "net/http/problems.hpp"

namespace troupe::net {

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

http_response repeated_header() {
  return problem(problems::bad_header, "a header that may appear only once is repeated");
}

parsed<void> check_request(const http_request& request, route_family family, cluster_id cluster) {
  if (request.repeated_header) return repeated_header();
  if (request.sender != http_sender::own)
    if (auto allowed = check_sender(request, family); !allowed) return allowed;
  if (request.cluster) return check_cluster(*request.cluster, cluster);
  return {};
}

} // namespace troupe::net
