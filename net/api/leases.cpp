// /v1/leases: keys that end together, when the holder of their lease no longer renews it.

#include "command/limits.hpp"
#include "net/api/body.hpp"
#include "net/api/parameters.hpp"
#include "net/api/problems.hpp"
#include "net/api/responses.hpp"
#include "net/api/write_call.hpp"
#include "net/json/documents.hpp"
#include "net/json/ends.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

using namespace api;

/// The ids that a renewal names, ascending and each once.
result<std::vector<lease_id>> read_leases(const json_node* list) {
  if (!list || list->tag != json_node::kind::array) return wrong("leases", "must be an array");
  if (list->children.empty() || list->children.size() > limits::leases_at_once_max)
    return wrong("leases", "must have 1 to " + std::to_string(limits::leases_at_once_max) + " numbers, not " +
                               std::to_string(list->children.size()));
  std::vector<lease_id> leases;
  leases.reserve(list->children.size());
  for (std::size_t i = 0; i < list->children.size(); ++i) {
    const auto id = lease_in_body(list->children[i], "leases[" + std::to_string(i) + "]");
    if (!id) return id.error();
    leases.push_back(*id);
  }
  std::ranges::sort(leases);
  leases.erase(std::unique(leases.begin(), leases.end()), leases.end());
  return leases;
}

parsed<lease_id> lease_in_path(const route_request& request) {
  const auto id = read_lease(request.target.segments[2]);
  if (!id) return problem(problems::bad_parameter, id.error().detail);
  return *id;
}

http_response lease_not_found(lease_id id, std::string&& headers) {
  return problem(problems::lease_not_found, "the lease " + std::to_string(id.value) + " does not exist",
                 std::move(headers));
}

struct grant_answer {
  std::int64_t ttl_ms;

  http_response render(const command_result& result) const {
    return write_response(result, grant_document(ttl_ms, result), 201);
  }
};

struct revoke_answer {
  lease_id id;

  http_response render(const command_result& result) const {
    return write_response(result, revoke_document(id, result));
  }
  http_response render_not_applied(const command_result& result) const {
    if (result.code != outcome::lease_unknown) return api::render_not_applied(result);
    std::string headers = revision_header(result.revision);
    append_replayed(headers, result);
    return lease_not_found(id, std::move(headers));
  }
};

struct renew_answer {
  std::vector<lease_id> asked; ///< ascending

  http_response render(const query_result& result) const {
    return json_response(200, renew_document(asked, result), revision_header(result.revision));
  }
};

struct leases_answer {
  http_response render(const query_result& result) const {
    if (result.code != query_outcome::ok) return render_query_refused(result);
    return json_response(200, leases_document(result), revision_header(result.revision));
  }
};

struct lease_keys_answer {
  lease_id id;

  http_response render(const query_result& result) const {
    if (result.code != query_outcome::ok) return render_query_refused(result);
    if (result.leases.empty()) return lease_not_found(id, revision_header(result.revision));
    return json_response(200, lease_keys_document(id, result), revision_header(result.revision));
  }
};

parsed<http_call> post_lease(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  auto found = members(*body, std::array<std::string_view, 2>{"ttl", "id"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  const auto [ttl, id] = *found;
  if (!ttl) return problem(problems::bad_body, "the body: \"ttl\" is missing");
  const auto time = ttl_in_body(*ttl, "the body");
  if (!time) return problem(problems::bad_body, time.error().detail);
  grant_lease grant{{}, *time};
  if (id) {
    const auto chosen = lease_in_body(*id, "the body");
    if (!chosen) return problem(problems::bad_body, chosen.error().detail);
    grant.id = *chosen;
  }
  return write_call(request, grant, grant_answer{*time});
}

parsed<http_call> renew_leases(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  auto found = members(*body, std::array<std::string_view, 1>{"leases"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  auto leases = read_leases((*found)[0]);
  if (!leases) return problem(problems::bad_body, leases.error().detail);
  renew_answer answer{*leases};
  return http_call{renew_leases_request{std::move(*leases)}, request.options.timeout_ms, std::move(answer)};
}

parsed<http_call> get_leases(route_request& request) {
  if (auto valid = check_parameters(request.target, {"after", "consistency"}); !valid)
    return std::move(valid).response();
  auto mode = read_mode(request.target);
  if (!mode) return std::move(mode).response();
  lease_query query;
  query.with_time_left = true;
  if (const auto after = request.target.parameter("after")) {
    const auto id = read_lease(*after);
    if (!id) return problem(problems::bad_parameter, "after: " + id.error().detail);
    query.after = *id;
  }
  return http_call{read_request{std::move(query), *mode}, request.options.timeout_ms, leases_answer{}};
}

parsed<http_call> get_lease(route_request& request) {
  if (auto valid = check_parameters(request.target, {"after", "limit", "consistency"}); !valid)
    return std::move(valid).response();
  const auto id = lease_in_path(request);
  if (!id) return id.response();
  auto limit = read_limit(request);
  if (!limit) return std::move(limit).response();
  auto mode = read_mode(request.target);
  if (!mode) return std::move(mode).response();
  lease_keys_query query{*id, std::string{request.target.parameter("after").value_or("")}, *limit};
  return http_call{read_request{std::move(query), *mode}, request.options.timeout_ms, lease_keys_answer{*id}};
}

parsed<http_call> delete_lease(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  const auto id = lease_in_path(request);
  if (!id) return id.response();
  return write_call(request, revoke_lease{*id}, revoke_answer{*id});
}

constexpr std::string_view post_lease_openapi = R"json(
"post": {
  "operationId": "postLease", "tags": ["leases"], "summary": "Grant a lease",
  "description": "Keys that are put with `lease=7` are deleted together when the lease has not been renewed
    for its `ttl`. Without an `id` the cluster chooses one. The requests below use the lease of the example.",
  "parameters": [{"$ref": "#/components/parameters/idempotencyKey"}],
  "requestBody": {
    "required": true,
    "content": {
      "application/json": {
        "schema": {
          "type": "object",
          "properties": {
            "ttl": {"type": "string", "description": "`500ms`, `30s`, `5m`, `12h`, `7d`; at most `3650d`"},
            "id": {"$ref": "#/components/schemas/LeaseIdInRequest"}
          },
          "required": ["ttl"],
          "additionalProperties": false,
          "example": {"ttl": "10m", "id": 7}
        }
      }
    }
  },
  "responses": {
    "201": {
      "description": "The lease exists",
      "content": {
        "application/json": {
          "schema": {
            "type": "object",
            "properties": {
              "lease": {"type": "integer", "format": "int64", "minimum": 1, "nullable": true,
                        "description": "null: the result was not kept for this retry"},
              "ttl_ms": {"type": "integer", "format": "int64"},
              "revision": {"type": "integer", "format": "int64", "minimum": 0}
            }
          }
        }
      },
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    }
  }
}
)json";

constexpr std::string_view get_leases_openapi = R"json(
"get": {
  "operationId": "getLeases", "tags": ["leases"], "summary": "List the leases",
  "description": "Ascending by id, at most 10,000. If there are `more`, ask again with the last id as
    `after`.",
  "parameters": [
    {"name": "after", "in": "query", "description": "Only leases with larger ids",
     "schema": {"type": "integer", "format": "int64", "minimum": 1}},
    {"$ref": "#/components/parameters/consistency"}
  ],
  "responses": {
    "200": {
      "description": "The leases",
      "content": {
        "application/json": {
          "schema": {
            "type": "object",
            "properties": {
              "leases": {"type": "array", "items": {"$ref": "#/components/schemas/Lease"}},
              "more": {"type": "boolean"}
            }
          }
        }
      },
      "headers": {"Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"}}
    }
  }
}
)json";

constexpr std::string_view renew_leases_openapi = R"json(
"post": {
  "operationId": "renewLeases", "tags": ["leases"], "summary": "Renew leases",
  "description": "Each is reset to its full TTL. Leases that do not exist are named as `gone`.",
  "requestBody": {
    "required": true,
    "content": {
      "application/json": {
        "schema": {
          "type": "object",
          "properties": {
            "leases": {
              "type": "array",
              "items": {"$ref": "#/components/schemas/LeaseIdInRequest"},
              "minItems": 1,
              "maxItems": 10000
            }
          },
          "required": ["leases"],
          "additionalProperties": false,
          "example": {"leases": [7]}
        }
      }
    }
  },
  "responses": {
    "200": {
      "description": "Which of them exist",
      "content": {
        "application/json": {
          "schema": {
            "type": "object",
            "properties": {
              "renewed": {"type": "array", "items": {"$ref": "#/components/schemas/Lease"}},
              "gone": {"type": "array", "items": {"$ref": "#/components/schemas/LeaseId"}}
            }
          }
        }
      },
      "headers": {"Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"}}
    }
  }
}
)json";

constexpr std::string_view get_lease_openapi = R"json(
"get": {
  "operationId": "getLease", "tags": ["leases"], "summary": "List the keys of a lease",
  "parameters": [
    {"$ref": "#/components/parameters/leaseId"},
    {"name": "after", "in": "query", "description": "Only keys after this one",
     "schema": {"type": "string"}},
    {"$ref": "#/components/parameters/limit"}, {"$ref": "#/components/parameters/consistency"}
  ],
  "responses": {
    "200": {
      "description": "The lease and its keys. If there are `more`, ask again with the last key as `after`",
      "content": {
        "application/json": {
          "schema": {
            "type": "object",
            "properties": {
              "lease": {"$ref": "#/components/schemas/LeaseId"},
              "ttl_ms": {"type": "integer", "format": "int64"},
              "remaining_ms": {"$ref": "#/components/schemas/RemainingMs"},
              "keys": {"type": "array", "items": {"$ref": "#/components/schemas/Key"}},
              "more": {"type": "boolean"}
            }
          }
        }
      },
      "headers": {"Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"}}
    }
  }
}
)json";

constexpr std::string_view delete_lease_openapi = R"json(
"delete": {
  "operationId": "deleteLease", "tags": ["leases"], "summary": "Revoke a lease",
  "description": "Deletes its keys at one revision.",
  "parameters": [
    {"$ref": "#/components/parameters/leaseId"}, {"$ref": "#/components/parameters/idempotencyKey"}
  ],
  "responses": {
    "200": {
      "description": "The lease and its keys are gone",
      "content": {
        "application/json": {
          "schema": {
            "type": "object",
            "properties": {
              "lease": {"$ref": "#/components/schemas/LeaseId"},
              "deleted": {"type": "integer", "format": "int64", "minimum": 0, "nullable": true,
                          "description": "Keys; null: the result was not kept for this retry"},
              "revision": {"type": "integer", "format": "int64", "minimum": 0}
            }
          }
        }
      },
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    }
  }
}
)json";

constexpr route lease_table[]{
    {http_method::post, "/v1/leases", route_family::leases, post_lease, post_lease_openapi,
     write_errors(errors::not_possible, errors::memory_full)},
    {http_method::get, "/v1/leases", route_family::leases, get_leases, get_leases_openapi, read_errors()},
    {http_method::post, "/v1/leases/renew", route_family::leases, renew_leases, renew_leases_openapi,
     write_errors(errors::not_possible)},
    {http_method::get, "/v1/leases/{id}", route_family::leases, get_lease, get_lease_openapi,
     read_errors(errors::lease_not_found)},
    {http_method::del, "/v1/leases/{id}", route_family::leases, delete_lease, delete_lease_openapi,
     write_errors(errors::lease_not_found, errors::not_possible)},
};

} // namespace

constinit const route_table lease_routes{lease_table};

} // namespace troupe::net
