// grpc.health.v1.Health. As in etcd, only the server as a whole has a status, and it does not depend on a
// quorum: a client that avoided all nodes could not read their own copies.

#include "net/etcd/methods.hpp"

namespace troupe::net::etcd {

namespace {

void send_health(handler& h, const pb::HealthCheckRequest& asked) {
  pb::HealthCheckResponse response;
  response.set_status(asked.service().empty() ? pb::HealthCheckResponse::SERVING
                                              : pb::HealthCheckResponse::SERVICE_UNKNOWN);
  h.send(response);
}

void check_health(handler& h, const pb::HealthCheckRequest& asked) {
  if (!asked.service().empty()) throw bad_request{{rpc_code::not_found, "unknown service"}};
  send_health(h, asked);
  h.call().finish({});
}

} // namespace

std::vector<method_row> health_methods() {
  // The stream stays open until the node stops.
  return {
      row<pb::HealthCheckRequest, pb::HealthCheckResponse, check_health>("/grpc.health.v1.Health/Check", {}),
      row<function_handler<pb::HealthCheckRequest, send_health>, pb::HealthCheckResponse>(
          {.path = "/grpc.health.v1.Health/Watch", .server_streams = true}, {})};
}

} // namespace troupe::net::etcd
