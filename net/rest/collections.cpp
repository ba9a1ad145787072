// /v1/collections: key prefixes with their own index and settings (docs/guides/collections.md).

#include "formats/json/collection_documents.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/conditions.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/write_call.hpp"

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

parsed<http_call> change_call(route_request& request, collection_change change) {
  auto confirmed = read_flag(request.target, "drop_vectors");
  if (!confirmed) return std::move(confirmed).response();
  change.drop_vectors = *confirmed;
  auto exposes = read_flag(request.target, "expose_keys");
  if (!exposes) return std::move(exposes).response();
  change.expose_keys = *exposes;
  auto tag = read_required_tag(request.http);
  if (!tag) return std::move(tag).response();
  change.if_tag = *tag;
  return write_call(request, std::move(change), collection_change_answer{});
}

parsed<http_call> put_collection(route_request& request) {
  auto name = collection_name_in(request);
  if (!name) return std::move(name).response();
  auto body = read_body(request, {"drop_vectors", "expose_keys"});
  if (!body) return std::move(body).response();
  auto change = read_collection(*body, *name);
  if (!change) return problem(problems::bad_body, change.error().detail);
  return change_call(request, *std::move(change));
}

parsed<http_call> delete_collection(route_request& request) {
  auto name = collection_name_in(request);
  if (!name) return std::move(name).response();
  if (auto valid = check_parameters(request.target, {"drop_vectors", "expose_keys"}); !valid)
    return std::move(valid).response();
  return change_call(request, {*name, std::nullopt});
}

/// `name`: empty for all.
parsed<http_call> listing_call(const route_request& request, const std::string& name) {
  if (auto valid = check_parameters(request.target, {"filter_fields"}); !valid)
    return std::move(valid).response();
  auto fields = read_flag(request.target, "filter_fields");
  if (!fields) return std::move(fields).response();
  return http_call{collections_request{name, *fields}, request.options.timeout_ms,
                   collections_answer{!name.empty()}};
}

parsed<http_call> get_collection(route_request& request) {
  auto name = collection_name_in(request);
  if (!name) return std::move(name).response();
  return listing_call(request, *name);
}

parsed<http_call> get_collections(route_request& request) {
  return listing_call(request, {});
}

constexpr route collection_route_rows[]{
    {http_method::put, "/v1/collections/{name}", route_family::cluster, put_collection},
    {http_method::get, "/v1/collections/{name}", route_family::cluster, get_collection},
    {http_method::del, "/v1/collections/{name}", route_family::cluster, delete_collection},
    {http_method::get, "/v1/collections", route_family::cluster, get_collections},
};

} // namespace

constinit const route_table collection_routes{collection_route_rows};

} // namespace troupe::net
