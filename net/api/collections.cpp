// /v1/collections: key prefixes with their own index and settings (docs/guides/collections.md).

#include "net/api/body.hpp"
#include "net/api/parameters.hpp"
#include "net/api/problems.hpp"
#include "net/api/responses.hpp"
#include "net/api/write_call.hpp"
#include "net/json/collection_documents.hpp"

namespace troupe::net {

namespace {

using namespace api;

http_response no_such_collection() {
  return problem(problems::collection_not_found, "there is no such collection");
}

struct collection_change_answer {
  http_response render(const command_result& result) const {
    return write_response(result, collection_changed_document(result));
  }
  http_response render_not_applied(const command_result& result) const {
    return result.code == outcome::collection_unknown ? no_such_collection()
                                                      : api::render_not_applied(result);
  }
};

struct collections_answer {
  bool only_one = false;

  http_response render(const collection_listing& listing) const {
    if (!only_one) return json_response(200, collections_document(listing));
    if (listing.collections.empty()) return no_such_collection();
    return json_response(200, collection_document(listing.collections.front()));
  }
};

parsed<std::string> collection_name_in(const route_request& request) {
  const auto& name = request.target.segments.back();
  if (auto valid = validate_name(name, "a collection"); !valid)
    return problem(problems::bad_parameter, valid.error().detail);
  return name;
}

parsed<http_call> put_collection(route_request& request) {
  auto name = collection_name_in(request);
  if (!name) return std::move(name).response();
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  auto change = read_collection(*body, *name);
  if (!change) return problem(problems::bad_body, change.error().detail);
  return write_call(request, *std::move(change), collection_change_answer{});
}

parsed<http_call> delete_collection(route_request& request) {
  auto name = collection_name_in(request);
  if (!name) return std::move(name).response();
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  return write_call(request, collection_change{*name, std::nullopt}, collection_change_answer{});
}

parsed<http_call> get_collection(route_request& request) {
  auto name = collection_name_in(request);
  if (!name) return std::move(name).response();
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  return http_call{collections_request{*name}, request.options.timeout_ms, collections_answer{true}};
}

parsed<http_call> get_collections(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  return http_call{collections_request{}, request.options.timeout_ms, collections_answer{}};
}

constexpr std::string_view put_collection_openapi = R"json(
"put": {
  "operationId": "putCollection", "tags": ["search"], "summary": "Create or replace a collection",
  "description": "The keys with its prefix get their own dictionary, statistics and settings. Prefixes do not
    overlap. The index is built in the background while the previous one serves searches. Needs the permission
    `collections`.",
  "parameters": [
    {"name": "name", "in": "path", "required": true, "schema": {"type": "string"}, "example": "films"},
    {"$ref": "#/components/parameters/idempotencyKey"}
  ],
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/CollectionRequest"}}}
  },
  "responses": {
    "200": {
      "description": "The settings are stored",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/CollectionChanged"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    }
  }
}
)json";

constexpr std::string_view get_collection_openapi = R"json(
"get": {
  "operationId": "getCollection", "tags": ["search"], "summary": "Show a collection",
  "description": "Its settings, and counts and progress in the index of this node.",
  "parameters": [
    {"name": "name", "in": "path", "required": true, "schema": {"type": "string"}, "example": "films"}
  ],
  "responses": {
    "200": {
      "description": "The collection",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Collection"}}}
    }
  }
}
)json";

constexpr std::string_view delete_collection_openapi = R"json(
"delete": {
  "operationId": "deleteCollection", "tags": ["search"], "summary": "Remove a collection",
  "description": "Its keys stay, and are indexed and embedded like all others from now on.",
  "parameters": [
    {"name": "name", "in": "path", "required": true, "schema": {"type": "string"}, "example": "films"},
    {"$ref": "#/components/parameters/idempotencyKey"}
  ],
  "responses": {
    "200": {
      "description": "It is removed",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/CollectionChanged"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    }
  }
}
)json";

constexpr std::string_view get_collections_openapi = R"json(
"get": {
  "operationId": "getCollections", "tags": ["search"], "summary": "List the collections",
  "description": "Those of which the user may read a key, ascending by name.",
  "responses": {
    "200": {
      "description": "The collections",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Collections"}}}
    }
  }
}
)json";

constexpr route collection_route_rows[]{
    {http_method::put, "/v1/collections/{name}", route_family::cluster, put_collection,
     put_collection_openapi, write_errors(errors::not_possible)},
    {http_method::get, "/v1/collections/{name}", route_family::cluster, get_collection,
     get_collection_openapi, read_errors(errors::collection_not_found)},
    {http_method::del, "/v1/collections/{name}", route_family::cluster, delete_collection,
     delete_collection_openapi, write_errors(errors::collection_not_found, errors::not_possible)},
    {http_method::get, "/v1/collections", route_family::cluster, get_collections, get_collections_openapi,
     read_errors()},
};

} // namespace

constinit const route_table collection_routes{collection_route_rows};

} // namespace troupe::net
