#pragma once

// What is checked of every request, whichever mount serves it.

#include "base/ids.hpp"
#include "net/http/parsed.hpp"
#include "net/http/route_family.hpp"

namespace troupe::net {

/// Repeated headers, Host, Origin and Troupe-Cluster-Id. `cluster`: that of this node; none while it forms.
parsed<void> check_request(const http_request& request, route_family family, cluster_id cluster);

// Its parts.
http_response repeated_header();
/// Refuses a request that a browser may have sent for a page of another site (net/http/hosts.hpp).
/// Precondition: its sender is not http_sender::own.
parsed<void> check_sender(const http_request& request, route_family family);
parsed<void> check_cluster(std::string_view header, cluster_id own);

} // namespace troupe::net
