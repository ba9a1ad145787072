// GET and POST /v1/search, and POST /v1/searches. The parameters of GET have the names that the members of
// the JSON body of POST have.

#include "command/several_searches.hpp"
#include "net/http/problems.hpp"
#include "net/json/documents.hpp"
#include "net/json/search_call.hpp"
#include "net/rest/body.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/search_render.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

using namespace api;

struct search_answer {
  search_view view;

  http_response render(const search_result& result) const {
    if (result.code != search_outcome::ok) return render_search_refused(result);
    return json_response(200, search_document(view, result));
  }
};

struct searches_answer {
  std::vector<search_view> views;

  http_response render(const search_result& joined) const {
    if (joined.code == search_outcome::ok) return json_response(200, searches_document(views, joined));
    // One search alone travels like any other.
    return render_search_refused(views.size() == 1 ? failure_of_search(0, joined) : joined);
  }
};

search_call default_search(const api_options& node) {
  search_call call{{}, node.timeout_ms};
  call.search.syntax = node.default_syntax;
  return call;
}

parsed<http_call> make_call(search_call&& call) {
  if (const auto bad = check_json_search(call.search)) return render_search_refused(*bad);
  const search_answer answer{view_of(call)};
  return http_call{std::move(call.search), call.timeout_ms, answer};
}

/// sort=a&sort=b is sort=a,b. Nothing if `sort` is not repeated.
std::optional<http_target> with_one_sort(const http_target& target) {
  const auto is_sort = [](const auto& parameter) { return parameter.first == "sort"; };
  if (std::ranges::count_if(target.parameters, is_sort) < 2) return std::nullopt;
  std::string keys;
  for (const auto& parameter : target.parameters)
    if (is_sort(parameter)) keys.append(keys.empty() ? "" : ",").append(parameter.second);
  auto joined = target;
  std::erase_if(joined.parameters, is_sort);
  joined.parameters.emplace_back("sort", std::move(keys));
  return joined;
}

parsed<http_call> get_search(route_request& request) {
  const auto joined = with_one_sort(request.target);
  const auto& target = joined ? *joined : request.target;
  if (auto valid = check_parameters(
          target, {"q",          "mode",     "syntax",     "typos",       "as_you_type",   "sort",
                   "limit",      "offset",   "prefix",     "fields",      "filter",        "facets",
                   "timeout",    "values",   "highlights", "consistency", "min_revision",  "vectors",
                   "explain",    "paged",    "cursor",     "text_weight", "vector_weight", "min_similarity",
                   "collection", "distinct", "select",     "relevant",    "fill"});
      !valid)
    return std::move(valid).response();
  auto call = default_search(request.options);
  const auto parameter = [&](std::string_view name) { return target.parameter(name); };
  if (auto read = read_search(parameter, call); !read)
    return problem(problems::bad_parameter, read.error().detail);
  return make_call(std::move(call));
}

parsed<http_call> post_search(route_request& request) {
  auto root = read_body(request, {});
  if (!root) return std::move(root).response();
  auto call = default_search(request.options);
  if (auto read = read_search(*root, call); !read) return problem(problems::bad_body, read.error().detail);
  return make_call(std::move(call));
}

parsed<http_call> post_searches(route_request& request) {
  auto root = read_body(request, {});
  if (!root) return std::move(root).response();
  auto calls = read_searches(*root, default_search(request.options));
  if (!calls) return problem(problems::bad_body, calls.error().detail);
  if (const auto bad = check_json_searches(*calls)) return render_search_refused(*bad);
  searches_answer answer;
  std::vector<search_request> searches;
  for (auto& call : *calls) {
    answer.views.push_back(view_of(call));
    searches.push_back(std::move(call.search));
  }
  return http_call{join_searches(std::move(searches)), calls->front().timeout_ms, std::move(answer)};
}

constexpr route search_table[]{
    {http_method::get, "/v1/search", route_family::search, get_search},
    {http_method::post, "/v1/search", route_family::search, post_search},
    {http_method::post, "/v1/searches", route_family::search, post_searches},
};

} // namespace

constinit const route_table search_routes{search_table};

} // namespace troupe::net
