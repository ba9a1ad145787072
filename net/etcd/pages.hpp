#pragma once

// What etcd answers to a GET: its version, probes and metrics. For the thread of the event loop.

#include "net/frontend/frontend.hpp"
#include "net/http/message.hpp"

#include <functional>

namespace troupe::net::etcd {

struct page_request {
  std::string_view target;
  credentials from = {};
  /// There /health disregards NOSPACE: a load balancer must go on sending reads and deletions.
  bool at_http_port = false;
};
using page_reply = std::function<void(http_response)>;

/// Whether the path is that of the version or of a probe, which show no data and need no user.
bool is_public_page(std::string_view path);

/// Calls `reply` exactly once, perhaps before it returns. Other targets get 404.
void get_page(frontend& front, const page_request& asked, page_reply reply);

} // namespace troupe::net::etcd
