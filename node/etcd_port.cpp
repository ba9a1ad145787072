#include "node/etcd_port.hpp"

#include "net/etcd/json_mount.hpp"
#include "net/grpc/server.hpp"
#include "node/search_setup.hpp"

namespace troupe {

namespace {

net::etcd_service_options options_of_etcd(const config::node_config& config) {
  net::etcd_service_options o{config.id};
  for (const auto& member : config.members)
    if (member.id && member.etcd)
      o.grpc_urls[*member.id] =
          net::url_for_clients(*member.etcd, member.peer, config.etcd_port.tls.has_value());
  o.https = config.gateway.tls.has_value();
  o.request_bytes_max = config.etcd_port.request_bytes;
  o.txn_operations_max = config.etcd_port.txn_operations;
  o.review = reviewer_of(config.search);
  return o;
}

} // namespace

result<void> serve_etcd(net::event_loop& loop, net::http_gateway& gateway, const config::node_config& config,
                        std::shared_ptr<const net::tls_credentials> tls) {
  const auto service = std::make_shared<net::etcd_service>(loop.front(), options_of_etcd(config));
  gateway.mount(std::make_shared<net::etcd_json_mount>(loop.front(), gateway, service));
  if (!config.etcd) return {};
  net::grpc_server_options o{"etcd", config.etcd->host, config.etcd->port, std::move(tls)};
  o.certificate_users = config.etcd_port.certificate_users;
  // Clients of etcd's JSON gateway come here, since etcd has both on one port.
  o.advice = "this port speaks only gRPC; etcd's JSON (/v3/, /version, /health) is on the HTTP port: " +
             net::url_for_clients(config.http, config.peer, config.gateway.tls.has_value());
  if (const auto served = loop.serve<net::grpc_server>(service, std::move(o)); !served) return served.error();
  return {};
}

} // namespace troupe
