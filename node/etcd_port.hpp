#pragma once

#include "command/write_warnings.hpp"
#include "config/config.hpp"
#include "net/frontend/event_loop.hpp"
#include "net/http/gateway.hpp"

namespace troupe {

/// Serves etcd's protocol: as JSON on the HTTP port, and as gRPC if the node has an `etcd` address. Call it
/// before the loop runs. `tls` null: the gRPC port has none. The errors are those of event_loop::serve().
result<void> serve_etcd(net::event_loop& loop, net::http_gateway& gateway, const config::node_config& config,
                        std::shared_ptr<const net::tls_credentials> tls, write_reviewer review);

} // namespace troupe
