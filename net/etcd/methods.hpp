#pragma once

// The methods that are served. Each service has a file with its handlers and its rows.

#include "net/etcd/handler.hpp"

#include <vector>

namespace troupe::net::etcd {

struct method_row {
  rpc_method method;
  std::string_view json_path; ///< after /v3/; empty: it has none
  const google::protobuf::Message* request;
  const google::protobuf::Message* response;
  std::unique_ptr<rpc_handler> (*open)(etcd_context&, rpc_call&);
};

template <class Handler, class Response>
method_row row(rpc_method method, std::string_view json_path) {
  return {method, json_path, &Handler::request_type::default_instance(), &Response::default_instance(),
          [](etcd_context& context, rpc_call& call) -> std::unique_ptr<rpc_handler> {
            return std::make_unique<Handler>(context, call);
          }};
}
template <class Request, class Response, auto serve>
method_row row(std::string_view path, std::string_view json_path) {
  return row<function_handler<Request, serve>, Response>(rpc_method{path}, json_path);
}

method_row range_method();
std::vector<method_row> write_methods();
method_row watch_method();
std::vector<method_row> lease_methods();
std::vector<method_row> lock_and_election_methods();
std::vector<method_row> cluster_methods();
method_row authenticate_method();
std::vector<method_row> user_and_role_methods();
method_row snapshot_method();
std::vector<method_row> health_methods();

/// In the order of etcd_service::methods().
const std::vector<method_row>& all_methods();

/// For a gRPC path or a JSON path (after /v3/) of etcd that is not served: names what does the job in troupe.
std::optional<rpc_status> unimplemented(std::string_view path);

} // namespace troupe::net::etcd
