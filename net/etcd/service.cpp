#include "net/etcd/service.hpp"

#include "net/etcd/methods.hpp"

#include <google/protobuf/stubs/logging.h>
#include <prometheus/gauge.h>
#include <prometheus/registry.h>

namespace troupe::net {

std::string url_for_clients(config::address port, const config::address& peer, bool tls) {
  if (config::is_wildcard(port.host)) port.host = peer.host;
  return (tls ? "https://" : "http://") + port.to_string();
}

etcd_service::etcd_service(frontend& front, etcd_service_options options)
    : context_{front, std::move(options),
               prometheus::BuildGauge()
                   .Name("troupe_etcd_watches")
                   .Help("Open watches of etcd's clients")
                   .Register(front.registry())
                   .Add({})} {
  context_.member_id = etcd::member_id_of(context_.options.self.name);
  // The library would write a line for each bad message, of which the client is told.
  google::protobuf::SetLogHandler(nullptr);
}

std::span<const rpc_method> etcd_service::methods() const {
  static const auto methods = [] {
    std::vector<rpc_method> all;
    for (const auto& row : etcd::all_methods())
      all.push_back(row.method);
    return all;
  }();
  return methods;
}

std::unique_ptr<rpc_handler> etcd_service::open(std::size_t method, rpc_call& call) {
  return etcd::all_methods()[method].open(context_, call);
}

rpc_status etcd_service::unknown_method(std::string_view path) const {
  return etcd::unimplemented(path).value_or(
      rpc_status{rpc_code::unimplemented, "troupe does not serve this method; see `troupe --help`"});
}

// As in etcd, a message that is a little too large gets the error that Kubernetes knows.
std::size_t etcd_service::message_bytes_max() const {
  return context_.options.request_bytes_max + std::size_t{512} * 1024;
}

} // namespace troupe::net
