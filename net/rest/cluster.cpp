// GET /v1/cluster, POST /v1/cluster/transfer, POST /v1/cluster/verify, POST /v1/snapshot

#include "formats/json/documents.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"

namespace troupe::net {

namespace {

using namespace api;

struct cluster_answer {
  http_response render(const cluster_status& status) const {
    return json_response(200, cluster_document(status));
  }
};

/// A lost answer is reported like that of a read: another snapshot does no harm.
struct snapshot_answer {
  http_response render(const snapshot_result& result) const {
    return json_response(200, snapshot_document(result));
  }
};

struct verify_answer {
  http_response render(const comparison& done) const { return json_response(200, comparison_document(done)); }
};

struct transfer_answer {
  http_response render(const transfer_result& result) const {
    return json_response(200, transfer_document(result));
  }
};

parsed<http_call> get_cluster(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  return http_call{status_request{}, request.options.timeout_ms, cluster_answer{}};
}

parsed<http_call> post_snapshot(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  if (auto valid = check_no_body(request.http); !valid) return std::move(valid).response();
  return http_call{snapshot_now_request{}, request.options.snapshot_timeout_ms, snapshot_answer{}};
}

parsed<http_call> post_verify(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  if (auto valid = check_no_body(request.http); !valid) return std::move(valid).response();
  return http_call{verify_request{}, request.options.verify_timeout_ms, verify_answer{}};
}

/// The body is {"to":"n2"}, or empty.
parsed<http_call> post_transfer(route_request& request) {
  transfer_request transfer;
  if (request.http.body.empty()) {
    if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  } else {
    auto root = read_body(request, {});
    if (!root) return std::move(root).response();
    auto found = members(*root, std::array<std::string_view, 1>{"to"}, "the body");
    if (!found) return problem(problems::bad_body, found.error().detail);
    if (const auto* to = (*found)[0]) {
      auto id = id_in_body(to, "to");
      if (!id) return std::move(id).response();
      transfer.target = *std::move(id);
    }
  }
  return http_call{std::move(transfer), request.options.timeout_ms, transfer_answer{}};
}

constexpr route cluster_table[]{
    {http_method::get, "/v1/cluster", route_family::cluster, get_cluster},
    {http_method::post, "/v1/cluster/transfer", route_family::cluster, post_transfer},
    {http_method::post, "/v1/cluster/verify", route_family::cluster, post_verify},
    {http_method::post, "/v1/snapshot", route_family::snapshot, post_snapshot},
};

} // namespace

constinit const route_table cluster_routes{cluster_table};

} // namespace troupe::net
