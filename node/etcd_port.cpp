#include "node/etcd_port.hpp"

#include "net/etcd/json_mount.hpp"
#include "net/etcd/pages.hpp"
#include "net/grpc/server.hpp"

namespace troupe {

namespace {

net::etcd_service_options options_of_etcd(const config::node_config& config, write_reviewer review) {
  net::etcd_service_options o{config.id};
  for (const auto& member : config.members)
    if (member.id && member.etcd)
      o.grpc_urls[*member.id] =
          net::url_for_clients(*member.etcd, member.peer, config.etcd_port.tls.has_value());
  o.https = config.gateway.tls.has_value();
  o.request_bytes_max = config.etcd_port.request_bytes;
  o.txn_operations_max = config.etcd_port.txn_operations;
  o.review = std::move(review);
  o.certificate_users = config.etcd_port.certificate_users;
  o.values_on_disk = config.storage.values_on_disk;
  return o;
}

/// Prometheus, kubelets and curl choose HTTP/2 at a port with TLS.
net::page_source pages_over_http2(net::frontend& front) {
  return [&front](std::string_view target, const credentials& from,
                  std::function<void(net::plain_page)> reply) {
    net::etcd::get_page(front, {target, from}, [reply = std::move(reply)](const net::http_response& page) {
      reply({page.status, page.content_type, std::string{page.body.view()}});
    });
  };
}

} // namespace

result<void> serve_etcd(net::event_loop& loop, net::http_gateway& gateway, const config::node_config& config,
                        std::shared_ptr<const net::tls_credentials> tls, write_reviewer review) {
  const auto service =
      std::make_shared<net::etcd_service>(loop.front(), options_of_etcd(config, std::move(review)));
  gateway.mount(std::make_shared<net::etcd_json_mount>(loop.front(), gateway, service));
  if (!config.etcd) return {};
  net::grpc_server_options o{"etcd", config.etcd->host, config.etcd->port, std::move(tls)};
  o.certificate_users = config.etcd_port.certificate_users;
  o.guard = config.guard_of(config.etcd_port.tls);
  const net::etcd_mount_options at_own_port{.at_http_port = false, .certificate_users = o.certificate_users};
  auto routes = std::make_shared<net::etcd_json_mount>(loop.front(), gateway, service, at_own_port);
  if (auto served = gateway.serve_guests(std::move(routes)); !served) return served;
  o.http1 = [&gateway]() -> net::listener& { return gateway.guests(); };
  o.pages = pages_over_http2(loop.front());
  if (const auto served = loop.serve<net::grpc_server>(service, std::move(o)); !served) return served.error();
  return {};
}

} // namespace troupe
