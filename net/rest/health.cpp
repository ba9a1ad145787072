// GET /healthz, GET /readyz, GET /metrics, GET /v1/metrics/recent

#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"

namespace troupe::net {

namespace {

using namespace api;

http_response ready(revision_t revision) {
  auto body = json_object([&](json_writer& out) { out.add("ready", true).add("revision", revision.value); });
  return json_response(200, std::move(body));
}

struct ready_answer {
  http_response render(const query_result& result) const { return ready(result.revision); }
  http_response render(const search_result& result) const {
    if (result.code == search_outcome::not_yet) {
      // The node may lack entries of the log, or its index may still be built.
      std::string detail = "this node has not caught up with the cluster; its index holds revision ";
      append_number(detail, result.indexed_revision.value);
      return unavailable(problems::not_ready, detail, 1'000);
    }
    if (result.code != search_outcome::ok && result.code != search_outcome::no_index)
      return problem(problems::internal, "the node did not understand its own search: " + result.detail);
    return ready(result.indexed_revision);
  }
  /// Whatever the reason, the node is not ready.
  http_response render(const refusal& why) const {
    return unavailable(problems::not_ready, why.detail, why.retry_after_ms);
  }
};

/// The status is asked for because it needs the same permission.
struct metrics_answer {
  std::function<std::string()> text;

  http_response render(const cluster_status&) const {
    return {200, "text/plain; version=0.0.4; charset=utf-8", {}, text()};
  }
};

struct recent_metrics_answer {
  std::function<std::string(std::int64_t)> document;
  std::int64_t after_ms;

  http_response render(const cluster_status&) const { return json_response(200, document(after_ms)); }
};

/// Probes have no token, and the answer shows nothing of what was read.
http_call probe_call(decltype(request::body) probe, const api_options& options) {
  http_call call{std::move(probe), options.ready_timeout_ms, ready_answer{}};
  call.from.caller = member_caller;
  call.from.readiness_probe = true;
  return call;
}

/// The process runs and makes progress, with or without a quorum.
parsed<http_call> get_health(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  if (const auto why = request.options.why_frozen(); !why.empty())
    return unavailable(problems::not_ready, why, 1'000);
  return json_response(200, "{\"status\":\"ok\"}");
}

/// A node is ready when a majority follows a leader, and this node keeps up with what is committed
/// (actors/raft/requests/readiness_probes.hpp). The probe has the form of a linearizable read, or of a search
/// if the text index has to be built too. The key and the query do not matter.
parsed<http_call> get_ready(route_request& request) {
  if (auto valid = check_parameters(request.target, {"for"}); !valid) return std::move(valid).response();
  const auto part = request.target.parameter("for");
  if (part && *part != "kv") return problem(problems::bad_parameter, "\"for\" must be kv, or omitted");
  if (request.options.search_on && !part) {
    search_request probe;
    probe.query = "troupe-readiness-probe";
    probe.syntax = search_syntax::query;
    probe.limit = 1;
    probe.values = probe.highlights = false;
    return probe_call(std::move(probe), request.options);
  }
  read_request probe{get_query{std::string(1, '\0'), std::nullopt}, consistency::linearizable};
  return probe_call(std::move(probe), request.options);
}

parsed<http_call> get_metrics(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  if (!request.options.metrics_text) return problem(problems::no_such_route, "this node collects no metrics");
  return http_call{status_request{}, request.options.timeout_ms,
                   metrics_answer{request.options.metrics_text}};
}

parsed<http_call> get_recent_metrics(route_request& request) {
  if (auto valid = check_parameters(request.target, {"after"}); !valid) return std::move(valid).response();
  if (!request.options.recent_metrics)
    return problem(problems::no_such_route, "this node collects no metrics");
  const auto after = parse_u64(request.target.parameter("after").value_or("0"));
  if (!after || *after > INT64_MAX)
    return problem(problems::bad_parameter, "\"after\" must be a time in milliseconds since 1970");
  return http_call{status_request{}, request.options.timeout_ms,
                   recent_metrics_answer{request.options.recent_metrics, static_cast<std::int64_t>(*after)}};
}

constexpr route health_table[]{
    {http_method::get, "/healthz", route_family::health, get_health},
    {http_method::get, "/readyz", route_family::health, get_ready},
    {http_method::get, "/metrics", route_family::metrics, get_metrics},
    {http_method::get, "/v1/metrics/recent", route_family::metrics, get_recent_metrics},
};

} // namespace

constinit const route_table health_routes{health_table};

} // namespace troupe::net
