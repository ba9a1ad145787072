// POST /v1/cluster/members, POST /v1/cluster/members/{id}/promote and /replace, DELETE
// /v1/cluster/members/{id}

#include "config/member.hpp"
#include "net/api/body.hpp"
#include "net/api/parameters.hpp"
#include "net/api/problems.hpp"
#include "net/api/responses.hpp"
#include "net/json/documents.hpp"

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

constexpr std::string_view add_member_openapi = R"json(
"post": {
  "operationId": "postMember", "tags": ["cluster"], "summary": "Add a node",
  "description": "The node runs with `--join` and waits. It becomes a learner: it gets the log and
    does not count towards a majority until it is promoted. If no such node shows up in time: 409. For a
    member
    that is there already, as in the example, nothing changes, unless it runs at another address now:
    then the cluster takes note of that.",
  "requestBody": {
    "required": true,
    "content": {
      "application/json": {
        "schema": {
          "type": "object",
          "properties": {
            "id": {"type": "string"},
            "peer": {
              "type": "string",
              "description": "Only the node at this peer address, such as `127.0.0.1:7003`"
            }
          },
          "required": ["id"],
          "additionalProperties": false,
          "example": {"id": "n2"}
        }
      }
    }
  },
  "responses": {
    "200": {
      "description": "It is a member, and that is committed",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/MemberChange"}}}
    }
  }
}
)json";

constexpr std::string_view remove_member_openapi = R"json(
"delete": {
  "operationId": "deleteMember", "tags": ["cluster"], "summary": "Remove a node",
  "description": "Learner or voter, also the leader, which then steps down. The node stops by itself
    when it learns of its removal. Nothing changes if there is no such member, as in the example.",
  "parameters": [{"$ref": "#/components/parameters/memberId"}],
  "responses": {
    "200": {
      "description": "The node is not a member, and that is committed",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/MemberChange"}}}
    }
  }
}
)json";

constexpr std::string_view promote_member_openapi = R"json(
"post": {
  "operationId": "promoteMember", "tags": ["cluster"], "summary": "Promote a learner to a voter",
  "description": "409 while it has not caught up. For a voter, as in the example, nothing changes.",
  "parameters": [
    {
      "name": "id",
      "in": "path",
      "required": true,
      "description": "The id of the node",
      "schema": {"type": "string"},
      "example": "n2"
    }
  ],
  "responses": {
    "200": {
      "description": "It is a voter, and that is committed",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/MemberChange"}}}
    }
  }
}
)json";

constexpr std::string_view replace_member_openapi = R"json(
"post": {
  "operationId": "replaceMember", "tags": ["cluster"],
  "summary": "Replace a member whose data directory is lost",
  "description": "The member is removed, and the node that waits under the same id with an empty data
    directory
    (`--join`) is added in its place, as a learner. Nothing is changed before that node connects:
    the example names a node that is not there, and gets 409 after some seconds.",
  "parameters": [{"$ref": "#/components/parameters/memberId"}],
  "requestBody": {
    "required": false,
    "content": {
      "application/json": {
        "schema": {
          "type": "object",
          "properties": {
            "peer": {
              "type": "string",
              "description": "Only the node at this peer address, such as `127.0.0.1:7003`"
            }
          },
          "additionalProperties": false,
          "example": {}
        }
      }
    }
  },
  "responses": {
    "200": {
      "description": "It is a learner, and that is committed",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/MemberChange"}}}
    }
  }
}
)json";

constexpr route member_table[]{
    {http_method::post, "/v1/cluster/members", route_family::cluster, add_member, add_member_openapi,
     write_errors(errors::not_possible)},
    {http_method::del, "/v1/cluster/members/{id}", route_family::cluster, remove_member,
     remove_member_openapi, write_errors(errors::not_possible)},
    {http_method::post, "/v1/cluster/members/{id}/promote", route_family::cluster, promote_member,
     promote_member_openapi, write_errors(errors::not_possible)},
    {http_method::post, "/v1/cluster/members/{id}/replace", route_family::cluster, replace_member,
     replace_member_openapi, write_errors(errors::not_possible)},
};

} // namespace

constinit const route_table member_routes{member_table};

} // namespace troupe::net
