// /v1/leases: keys that end together, when the holder of their lease no longer renews it.

#include "command/limits.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/ends.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/write_call.hpp"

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

constexpr route lease_table[]{
    {http_method::post, "/v1/leases", route_family::leases, post_lease},
    {http_method::get, "/v1/leases", route_family::leases, get_leases},
    {http_method::post, "/v1/leases/renew", route_family::leases, renew_leases},
    {http_method::get, "/v1/leases/{id}", route_family::leases, get_lease},
    {http_method::del, "/v1/leases/{id}", route_family::leases, delete_lease},
};

} // namespace

constinit const route_table lease_routes{lease_table};

} // namespace troupe::net
