#pragma once

// What is checked of every request, whichever mount serves it.

#include "base/ids.hpp"
#include "net/http/parsed.hpp"
#include "net/http/route_family.hpp"

namespace troupe::net {

/// Checks for repeated headers, then Host and Origin, then Troupe-Cluster-Id if the request has it. Returns
/// the response for the first check that fails. `cluster` is the id of this node's cluster, and empty while
/// it forms.
parsed<void> check_request(const http_request& request, route_family family, cluster_id cluster);

// The parts of check_request().

/// Returns the 400 response to a request that repeats a header which may appear only once.
http_response repeated_header();
/// Refuses a request that a browser may have sent for a page of another site (net/http/hosts.hpp). An unknown
/// Host gets 421, except on the health routes. A page of another site gets 403, except with GET or HEAD,
/// whose answer it cannot read. Precondition: the sender is not http_sender::own.
parsed<void> check_sender(const http_request& request, route_family family);
/// Checks that the value of the header Troupe-Cluster-Id names the cluster `own`. Refuses a malformed id with
/// 400, another cluster's with 409, and any valid id with 503 while this node has no cluster.
parsed<void> check_cluster(std::string_view header, cluster_id own);

} // namespace troupe::net
