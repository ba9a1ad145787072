#pragma once

#include "client/cli/commands.hpp"
#include "net/curl/curl_handle.hpp"

#include <algorithm>

namespace troupe::client {

/// Talks to the HTTP ports of nodes, with the timeout and the certificates of the command line.
class http_port_client : public net::curl_handle {
public:
  explicit http_port_client(const client_options& o)
      : curl_handle(o.tls ? o.tls->authority : "", std::min(o.timeout, connect_time_max)) {
    set(CURLOPT_PROTOCOLS_STR, "http,https");
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(o.timeout.count()));
    if (!o.tls) return;
    set(CURLOPT_SSLCERT, o.tls->certificate.c_str());
    set(CURLOPT_SSLKEY, o.tls->key.c_str());
  }

private:
  static constexpr std::chrono::milliseconds connect_time_max{2'000};
};

} // namespace troupe::client
