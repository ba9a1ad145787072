// POST /v1/cluster/members, POST /v1/cluster/members/{id}/promote and /replace, DELETE
// /v1/cluster/members/{id}

#include "config/member.hpp"
#include "formats/json/documents.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"

namespace troupe::net {

namespace {

using namespace api;

/// The id in the path /v1/cluster/members/{id}.
parsed<node_id> id_in_path(const route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  auto id = config::parse_node_id(request.target.segments[3]);
  if (!id) return problem(problems::bad_parameter, "the id of the node: " + id.error().detail);
  return *std::move(id);
}

/// The peer address that the node must have, in the spelling that members use; empty when the body has none.
parsed<std::string> peer_in_body(const json_node* field) {
  if (!field) return std::string{};
  if (field->tag != json_node::kind::string) return problem(problems::bad_body, "peer: must be a string");
  auto peer = config::parse_peer_address(field->text);
  if (!peer) return problem(problems::bad_body, "peer: " + peer.error().detail);
  return peer->to_string();
}

struct member_answer {
  std::string id;

  http_response render(const member_result& result) const {
    return json_response(200, member_document(id, result));
  }
};

http_call call(const route_request& request, member_request change) {
  member_answer answer{change.id.name};
  return {std::move(change), request.options.timeout_ms, std::move(answer)};
}

/// The body is {"id":"n4"}, and may have "peer":"host:port" to accept only the node at that address.
parsed<http_call> add_member(route_request& request) {
  auto root = read_body(request, {});
  if (!root) return std::move(root).response();
  auto found = members(*root, std::array<std::string_view, 2>{"id", "peer"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  auto id = id_in_body((*found)[0], "id");
  if (!id) return std::move(id).response();
  auto peer = peer_in_body((*found)[1]);
  if (!peer) return std::move(peer).response();
  return call(request, {member_action::add, *std::move(id), *std::move(peer)});
}

parsed<http_call> promote_member(route_request& request) {
  auto id = id_in_path(request);
  if (!id) return std::move(id).response();
  if (auto valid = check_no_body(request.http); !valid) return std::move(valid).response();
  return call(request, {member_action::promote, *std::move(id), {}});
}

/// The body is {"peer":"host:port"}, or empty.
parsed<http_call> replace_member(route_request& request) {
  member_request change{member_action::replace, {}, {}};
  if (!request.http.body.empty()) {
    auto root = read_body(request, {});
    if (!root) return std::move(root).response();
    auto found = members(*root, std::array<std::string_view, 1>{"peer"}, "the body");
    if (!found) return problem(problems::bad_body, found.error().detail);
    auto peer = peer_in_body((*found)[0]);
    if (!peer) return std::move(peer).response();
    change.peer_address = *std::move(peer);
  }
  auto id = id_in_path(request);
  if (!id) return std::move(id).response();
  change.id = *std::move(id);
  return call(request, std::move(change));
}

parsed<http_call> remove_member(route_request& request) {
  auto id = id_in_path(request);
  if (!id) return std::move(id).response();
  if (auto valid = check_no_body(request.http); !valid) return std::move(valid).response();
  return call(request, {member_action::remove, *std::move(id), {}});
}

constexpr route member_table[]{
    {http_method::post, "/v1/cluster/members", route_family::cluster, add_member},
    {http_method::del, "/v1/cluster/members/{id}", route_family::cluster, remove_member},
    {http_method::post, "/v1/cluster/members/{id}/promote", route_family::cluster, promote_member},
    {http_method::post, "/v1/cluster/members/{id}/replace", route_family::cluster, replace_member},
};

} // namespace

constinit const route_table member_routes{member_table};

} // namespace troupe::net
