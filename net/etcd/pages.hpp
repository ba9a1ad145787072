#pragma once

// What etcd answers to a GET: its version, probes and metrics. For the thread of the event loop.

#include "net/frontend/frontend.hpp"
#include "net/http/message.hpp"

#include <functional>

namespace troupe::net::etcd {

struct page_request {
  std::string_view target; ///< the path, with its query
  credentials from = {};   ///< needed only for /metrics
  /// At the HTTP port, /health disregards the alarm NOSPACE, because a load balancer must go on sending reads
  /// and deletions.
  bool at_http_port = false;
};
using page_reply = std::function<void(http_response)>;

/// Returns whether the path is /version, /health, or /livez, /readyz or one below these two. They show no
/// data and need no user. `path` must be without the query.
bool is_public_page(std::string_view path);

/// Answers a GET of a public page or of /metrics; other paths and unknown checks get 404. A probe that fails
/// gets 503, and /metrics is refused unless the caller may see the status of the cluster. Calls `reply`
/// exactly once, perhaps before it returns.
void get_page(frontend& front, const page_request& asked, page_reply reply);

} // namespace troupe::net::etcd
