#pragma once

// etcd's v3 protocol as a translation onto the front end (docs/guides/etcd.md). net/grpc carries it as gRPC,
// and net/etcd/json_mount.hpp as JSON. For the thread of the event loop.

#include "base/ids.hpp"
#include "command/write_warnings.hpp"
#include "config/address.hpp"
#include "net/etcd/leader_check.hpp"
#include "net/etcd/queue_keys.hpp"
#include "net/etcd/semaphore.hpp"
#include "net/grpc/call.hpp"

#include <map>
#include <string>

namespace prometheus {
class Gauge;
}

namespace troupe::net {

/// A port on all addresses of a machine is reached where its peer port is.
std::string url_for_clients(config::address port, const config::address& peer, bool tls);

struct etcd_service_options {
  node_id self;
  /// Of the configured members that have a gRPC port: "http://HOST:PORT" or "https://HOST:PORT".
  std::map<node_id, std::string> grpc_urls = {};
  bool https = false; ///< the HTTP ports have TLS
  std::size_t request_bytes_max = std::size_t{1536} * 1024;
  std::size_t txn_operations_max = 128; ///< in each list of a transaction
  write_reviewer review = {};
  bool certificate_users = false;
  bool values_on_disk = false;
};

/// What the calls of one node share.
struct etcd_context {
  frontend& front;
  etcd_service_options options;
  prometheus::Gauge& watchers;
  std::uint64_t member_id = 0;
  /// The newest revision, in etcd's numbers, to which a client is known to have compacted. Every read
  /// brings it up to date, from feature level 14 on.
  std::int64_t compacted_by_client = 0;
  leader_check leader{front};
  /// Writes that may return many keys. Their results cannot be dropped, so their number bounds the memory.
  etcd::semaphore wide_writes{16};
  /// Leaves room for the logins of other protocols.
  etcd::semaphore logins{authenticator::open_max / 2};
  etcd::queue_keys queue_keys{front};
};

class etcd_service final : public rpc_service {
public:
  etcd_service(frontend& front, etcd_service_options options);

  std::span<const rpc_method> methods() const override;
  std::unique_ptr<rpc_handler> open(std::size_t method, rpc_call& call) override;
  rpc_status unknown_method(std::string_view path) const override;
  std::size_t message_bytes_max() const override;

private:
  etcd_context context_;
};

} // namespace troupe::net
