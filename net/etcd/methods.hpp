#pragma once

// The methods that are served. Each service has a file with its handlers and its rows.

#include "net/etcd/handler.hpp"

#include <vector>

namespace troupe::net::etcd {

/// Describes one method for both gRPC and JSON.
struct method_row {
  rpc_method method;
  std::string_view json_path;                ///< what follows /v3/; empty: the method is served only as gRPC
  const google::protobuf::Message* request;  ///< the default instance, which stands for the type
  const google::protobuf::Message* response; ///< likewise
  std::unique_ptr<rpc_handler> (*open)(etcd_context&, rpc_call&); ///< creates the handler of a call
};

/// Returns the row of a method that the class Handler serves. Handler::request_type is the type of its
/// requests.
template <class Handler, class Response>
method_row row(rpc_method method, std::string_view json_path) {
  return {method, json_path, &Handler::request_type::default_instance(), &Response::default_instance(),
          [](etcd_context& context, rpc_call& call) -> std::unique_ptr<rpc_handler> {
            return std::make_unique<Handler>(context, call);
          }};
}
/// Returns the row of a method with one request and one response that the function `serve` answers (see
/// function_handler).
template <class Request, class Response, auto serve>
method_row row(std::string_view path, std::string_view json_path) {
  return row<function_handler<Request, serve>, Response>(rpc_method{path}, json_path);
}

// The parts of all_methods(), each from a file of its own.

/// Returns the row of KV/Range.
method_row range_method();
/// Returns the rows of Put, DeleteRange, Txn and Compact of the service KV.
std::vector<method_row> write_methods();
/// Returns the row of Watch/Watch.
method_row watch_method();
/// Returns the rows of LeaseGrant, LeaseRevoke, LeaseKeepAlive, LeaseTimeToLive and LeaseLeases.
std::vector<method_row> lease_methods();
/// Returns the rows of Lock and Unlock, and of Campaign, Proclaim, Leader, Observe and Resign.
std::vector<method_row> lock_and_election_methods();
/// Returns the rows of Cluster/MemberList, and of Status, Alarm, HashKV, Defragment and MoveLeader of the
/// service Maintenance.
std::vector<method_row> cluster_methods();
/// Returns the row of Auth/Authenticate.
method_row authenticate_method();
/// Returns the rows of the other methods of Auth: they manage users and roles, and show or switch whether
/// access control is on.
std::vector<method_row> user_and_role_methods();
/// Returns the row of Maintenance/Snapshot.
method_row snapshot_method();
/// Returns the rows of Check and Watch of gRPC's own service Health, which have no JSON path.
std::vector<method_row> health_methods();

/// Returns the rows of all methods, in the order of etcd_service::methods().
const std::vector<method_row>& all_methods();

/// Returns UNIMPLEMENTED, with the name of what does the job in troupe, for a known method of etcd that is
/// not served. Returns nothing for other paths. `path` is a gRPC path, or a JSON path after /v3/. Prefixes
/// are compared, so ask only about paths that are not in all_methods().
std::optional<rpc_status> unimplemented(std::string_view path);

} // namespace troupe::net::etcd
