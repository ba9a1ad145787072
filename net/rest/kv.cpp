// GET, PUT, PATCH and DELETE /v1/kv/{key}

#include "base/excess.hpp"
#include "command/json_patch_steps.hpp"
#include "command/mistaken_patch.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/media_types.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/charset.hpp"
#include "net/rest/conditions.hpp"
#include "net/rest/ends.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/values.hpp"
#include "net/rest/write_call.hpp"

namespace troupe::net {

namespace {

using namespace api;

parsed<std::string> read_key(const route_request& request) {
  const auto& key = request.target.segments.back();
  if (key.empty()) return problem(problems::bad_key, "the key must not be empty");
  if (key.size() > request.options.bounds.key_bytes_max)
    return problem(problems::uri_too_long,
                   describe_excess("the key", key.size(), request.options.bounds.key_bytes_max));
  return key;
}

/// Whether Accept names JSON, and neither text nor everything. Clients such as axios accept all three unless
/// they are told otherwise, and get the value as it was put.
bool wants_envelope(const std::optional<std::string>& accept) {
  if (!accept) return false;
  bool json = false;
  bool other = false;
  each_part(*accept, [&](std::string_view part) {
    std::string_view parameters;
    const auto name = essence(part, &parameters);
    const auto weight = essence(parameters);
    // A weight of 0, like q=0.0, excludes the type (RFC 9110 §12.4.2).
    if (weight.starts_with("q=0") && weight.find_first_of("123456789") == std::string::npos) return;
    json = json || name == "application/json";
    other = other || name == "*/*" || name.starts_with("text/");
  });
  return json && !other;
}

http_response condition_failed(const std::string& key, const command_result& result) {
  std::string headers = revision_header(result.revision);
  append_replayed(headers, result);
  return problem(problems::precondition_failed,
                 "the key " + key + " does not satisfy If-Match or If-None-Match; nothing was written",
                 std::move(headers));
}

struct get_answer {
  std::string key;
  std::unique_ptr<const conditions> given; ///< may be null
  bool envelope;
  vector_format format;

  http_response render(const query_result& result) const {
    if (result.code != query_outcome::ok) return render_query_refused(result);
    const key_value* found = result.items.empty() ? nullptr : &result.items.front();
    std::string headers = revision_header(result.revision);
    if (given && given->if_match && !(found && given->if_match->includes(found->mod_revision)))
      return problem(problems::precondition_failed, "the key " + key + " does not satisfy If-Match", headers);
    if (!found)
      return problem(problems::key_not_found, "the key " + key + " does not exist", std::move(headers));
    const entity_tag tag{found->mod_revision, envelope};
    append_etag(headers, tag);
    headers += "Vary: Accept\r\n";
    const auto* end = result.end_of(0);
    if (end) append_end_header(headers, *end);
    constexpr auto caching = cache_control::no_cache;
    // A vector can change while the revision stays.
    const auto* vectors = result.vectors_of(0);
    if (!vectors && given && given->if_none_match && given->if_none_match->includes(tag))
      return {304, {}, std::move(headers), {}, caching};
    if (envelope) {
      auto response = json_response(200, value_document(*found, end, vectors, format), std::move(headers));
      response.caching = caching;
      return response;
    }
    // Without this header a browser could run a stored value as a page, with the origin of the page /docs.
    headers += "X-Content-Type-Options: nosniff\r\n";
    return {200, content_type_of(found->type), std::move(headers), found->value, caching};
  }
};

struct put_answer {
  std::string key;
  conditional_write::applied_if outcome;
  bool previous;
  key_end end;

  http_response render(const command_result& result) const {
    if (!was_applied(outcome, result)) return condition_failed(key, result);
    const auto* put = first_result<put_result>(result);
    std::string headers = revision_header(result.revision);
    append_etag(headers, {result.revision});
    append_replayed(headers, result);
    return json_response(put && put->created ? 201 : 200, put_document(key, result, end, previous),
                         std::move(headers));
  }
};

struct patch_answer {
  std::string key;
  conditional_write::applied_if outcome;

  /// That of a put.
  http_response render(command_result result) const {
    if (const auto* patched = first_result<merge_patch_result>(result))
      result.results.front() = put_result{patched->created};
    if (first_result<json_patch_result>(result) != nullptr) result.results.front() = put_result{false};
    return put_answer{key, outcome, false, {}}.render(result);
  }
  http_response render_not_applied(const command_result& result) const {
    if (result.code != troupe::outcome::key_absent) return api::render_not_applied(result);
    return problem(problems::key_not_found,
                   "the key " + key + " does not exist, and a JSON Patch creates none",
                   revision_header(result.revision));
  }
};

struct delete_answer {
  std::string key;
  conditional_write::applied_if outcome;

  http_response render(const command_result& result) const {
    if (!was_applied(outcome, result)) return condition_failed(key, result);
    return write_response(result, delete_document(key, result));
  }
};

parsed<http_call> get_key(route_request& request) {
  if (auto valid = check_parameters(request.target, {"consistency", "revision", "vectors", "vector_format"});
      !valid)
    return std::move(valid).response();
  auto key = read_key(request);
  if (!key) return std::move(key).response();
  auto mode = read_mode(request.target);
  if (!mode) return std::move(mode).response();
  auto at = read_revision(request.target);
  if (!at) return std::move(at).response();
  auto given = read_conditions(request.http);
  if (!given) return std::move(given).response();
  auto vectors = read_flag(request.target, "vectors");
  if (!vectors) return std::move(vectors).response();
  auto format = read_vector_format(request.target);
  if (!format) return std::move(format).response();
  get_answer answer{*key, *std::move(given), *vectors || wants_envelope(request.http.accept), *format};
  read_request read{get_query{*std::move(key), *at, *vectors}, *mode};
  return http_call{std::move(read), request.options.timeout_ms, std::move(answer)};
}

parsed<http_call> put_key(route_request& request) {
  const auto& http = request.http;
  if (auto valid = check_parameters(request.target, {"embed", "ttl", "lease", "previous", "vector"}); !valid)
    return std::move(valid).response();
  auto key = read_key(request);
  if (!key) return std::move(key).response();
  const auto end = end_in_query(request.target);
  if (!end) return end.response();
  auto previous = read_flag(request.target, "previous");
  if (!previous) return std::move(previous).response();
  const auto vector = request.target.parameter("vector");
  if (vector && *vector != "keep" && *vector != "drop")
    return problem(problems::bad_parameter,
                   "vector must be keep or drop; /v1/bulk and /v1/txn take new vectors");
  if (auto valid = check_body_headers(http); !valid) return std::move(valid).response();
  auto given = read_conditions(http);
  if (!given) return std::move(given).response();
  if (http.body.size() > request.options.bounds.value_bytes_max)
    return problem(problems::too_large,
                   describe_excess("the value", http.body.size(), request.options.bounds.value_bytes_max));
  auto value = value_in_body(http.content_type, http.body, request.options.json_depth_max);
  if (!value) return std::move(value).response();

  auto write = make_conditional(*key,
                                put_operation{*key, std::move(value->bytes), value->type, *end, *previous,
                                              false, vector == "keep", vector == "drop"},
                                given->get());
  return write_call(request, std::move(write.what),
                    put_answer{*std::move(key), write.outcome, *previous, *end});
}

parsed<http_call> patch_key(route_request& request) {
  const auto& http = request.http;
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  auto key = read_key(request);
  if (!key) return std::move(key).response();
  const auto type = essence(http.content_type.value_or(""));
  const bool has_steps = type == "application/json-patch+json";
  if (!has_steps && type != "application/merge-patch+json" && type != "application/json")
    return problem(problems::unsupported_media_type,
                   "a patch is a JSON Merge Patch, with the header Content-Type: "
                   "application/merge-patch+json, or a JSON "
                   "Patch, with application/json-patch+json",
                   "Accept-Patch: application/merge-patch+json, application/json-patch+json\r\n");
  if (auto valid = check_body_headers(http); !valid) return std::move(valid).response();
  auto given = read_conditions(http);
  if (!given) return std::move(given).response();
  const auto converted = json_from_latin1(*http.content_type, http.body);
  const auto patch = converted ? std::string_view{*converted} : without_byte_order_mark(http.body);
  if (auto valid = check_value(media_type::json, patch, request.options.json_depth_max); !valid)
    return std::move(valid).response();
  if (has_steps) {
    if (const auto steps = read_json_patch(patch); !steps)
      return problem(problems::bad_body, steps.error().detail);
  } else if (const auto mistake = problem_of_merge_patch(patch); !mistake.empty()) {
    return problem(problems::bad_body, mistake);
  }

  const auto bytes_max = static_cast<std::uint32_t>(request.options.bounds.value_bytes_max);
  auto change = has_steps ? operation{json_patch_operation{*key, blob{patch}, bytes_max}}
                          : operation{merge_patch_operation{*key, blob{patch}, bytes_max}};
  auto write = make_conditional(*key, std::move(change), given->get());
  return write_call(request, std::move(write.what), patch_answer{*std::move(key), write.outcome});
}

parsed<http_call> delete_key(route_request& request) {
  if (auto valid = check_parameters(request.target, {"previous"}); !valid) return std::move(valid).response();
  auto previous = read_flag(request.target, "previous");
  if (!previous) return std::move(previous).response();
  auto key = read_key(request);
  if (!key) return std::move(key).response();
  auto given = read_conditions(request.http);
  if (!given) return std::move(given).response();

  auto write = make_conditional(*key, delete_operation{*key, *previous}, given->get());
  return write_call(request, std::move(write.what), delete_answer{*std::move(key), write.outcome});
}

parsed<http_call> refuse_without_key(route_request& request) {
  if (auto valid = check_parameters(request.target, {"key", "embed", "ttl", "lease", "previous", "vector"});
      !valid)
    return std::move(valid).response();
  return problem(problems::bad_key,
                 "the key is missing: put it in the path, /v1/kv/{key}, or in the query, /v1/kv?key=...");
}

constexpr route kv_table[]{
    {http_method::get, "/v1/kv/{key}", route_family::kv, get_key},
    {http_method::put, "/v1/kv/{key}", route_family::kv, put_key},
    {http_method::del, "/v1/kv/{key}", route_family::kv, delete_key},
    {http_method::patch, "/v1/kv/{key}", route_family::kv, patch_key},
    // Requests with ?key= are served by the routes above (net/rest/api.cpp), and GET and DELETE without it by
    // net/rest/range.cpp.
    {http_method::put, "/v1/kv", route_family::kv, refuse_without_key},
    {http_method::patch, "/v1/kv", route_family::kv, refuse_without_key},
};

} // namespace

constinit const route_table kv_routes{kv_table};

} // namespace troupe::net
