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

/// Returns the URL at which clients reach `port`, with https if `tls` is set. If the port listens on all
/// addresses, the host is taken from the member's `peer` address.
std::string url_for_clients(config::address port, const config::address& peer, bool tls);

struct etcd_service_options {
  node_id self;
  /// The URLs of the configured members that have an etcd port: "http://HOST:PORT" or "https://HOST:PORT".
  /// MemberList at the etcd port uses them for members whose status lacks member_status::etcd_url.
  std::map<node_id, std::string> grpc_urls = {};
  bool https = false; ///< the HTTP ports have TLS
  /// The largest encoded request. Also the most bytes of events in a fragment of a watch response, unless one
  /// event is larger.
  std::size_t request_bytes_max = std::size_t{1536} * 1024;
  std::size_t txn_operations_max = 128; ///< in each list of a transaction
  write_reviewer review = {};     ///< finds warnings about written values, for the metrics; may be empty
  bool certificate_users = false; ///< the etcd port takes the name in a client's certificate for a user
  bool values_on_disk = false;    ///< values are read from disk, so a range takes memory for all its bytes
};

/// What the calls of one node share.
struct etcd_context {
  frontend& front;
  etcd_service_options options;
  prometheus::Gauge& watchers; ///< the number of open watches
  std::uint64_t member_id = 0; ///< this node's, from etcd::member_id_of()
  /// The newest revision, in etcd's numbering, to which a client is known to have compacted; 0: none.
  /// troupe's own compactions do not count. From feature level 14 on, each query of handler::submit() raises
  /// it to what this node has applied.
  std::int64_t compacted_by_client = 0;
  leader_check leader{front};
  /// Limits the open writes that may return more than 128 keys. Their results cannot be dropped, so their
  /// number bounds the memory.
  etcd::semaphore wide_writes{16};
  /// Limits the open Authenticate calls, to leave room for the logins of other protocols.
  etcd::semaphore logins{authenticator::open_max / 2};
  etcd::queue_keys queue_keys{front};
};

class etcd_service final : public rpc_service {
public:
  /// Registers the metric of open watches, and turns off protobuf's logging for the whole process.
  etcd_service(frontend& front, etcd_service_options options);

  std::span<const rpc_method> methods() const override;
  std::unique_ptr<rpc_handler> open(std::size_t method, rpc_call& call) override;
  /// Returns UNIMPLEMENTED. For a known method of etcd, the message names what does the job in troupe.
  rpc_status unknown_method(std::string_view path) const override;
  /// Returns `request_bytes_max` plus 512 KiB. A message between the two sizes reaches its handler, which
  /// refuses it with etcd's own error.
  std::size_t message_bytes_max() const override;

private:
  etcd_context context_;
};

} // namespace troupe::net
