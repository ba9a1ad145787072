#pragma once

// The routes of the HTTP interface. Each family of routes has one .cpp file in this folder, with a table of
// its routes and the functions that read the requests and render the answers.
//
// openapi.json describes them, and tests/net/openapi_test.cpp compares both. The page /docs fills in every
// `example` and `default` and sends them, so only a parameter that a first request needs has one, and
// together they work on the data that deploy/quickstart stores (tests/process/test_docs_page.py).

#include "net/http/target.hpp"
#include "net/rest/api.hpp"

#include <span>
#include <string>
#include <string_view>

namespace troupe::net {

/// The argument of a route.
struct route_request {
  const api_options& options;
  http_request& http;
  const http_target& target; ///< of `http`, parsed
};

struct route {
  http_method method;    ///< `get` also serves HEAD
  std::string_view path; ///< as in /openapi.json: "/v1/kv/{key}"; a {name} matches one path segment
  route_family family;
  parsed<http_call> (*handle)(route_request&);
};

using route_table = std::span<const route>;

// One table for each family. A new family is added here and in routes.cpp.
extern const route_table kv_routes;
extern const route_table range_routes;
extern const route_table version_routes;
extern const route_table batch_routes;
extern const route_table import_routes;
extern const route_table lease_routes;
extern const route_table search_routes;
extern const route_table filter_routes;
extern const route_table embedding_routes;
extern const route_table collection_routes;
extern const route_table watch_routes;
extern const route_table cluster_routes;
extern const route_table member_routes;
extern const route_table access_routes;
extern const route_table health_routes;
extern const route_table docs_routes;
extern const route_table console_routes;

/// All tables.
std::span<const route_table* const> routes();

struct route_match {
  const route* found = nullptr; ///< null: no route has this path, or none of them this method
  route_family family = route_family::unknown;
  std::string allow; ///< if `found` is null: the methods of this path, for an Allow header
};
/// `segments` is the decoded path.
route_match find_route(http_method method, std::span<const std::string> segments);

} // namespace troupe::net
