// GET and POST /v1/search, and POST /v1/searches. The parameters of GET have the names that the members of
// the JSON body of POST have.

#include "command/several_searches.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/search_call.hpp"
#include "net/http/problems.hpp"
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

/// Leaves the first value of a parameter that may be repeated, and returns the others.
std::vector<std::string> take_repeats(std::optional<http_target>& copy, const http_target& target,
                                      std::string_view name) {
  std::vector<std::string> values;
  for (const auto& parameter : target.parameters)
    if (parameter.first == name) values.push_back(parameter.second);
  if (values.size() < 2) return {};
  if (!copy) copy = target;
  std::erase_if(copy->parameters, [&](const auto& parameter) { return parameter.first == name; });
  copy->parameters.emplace_back(name, std::move(values.front()));
  values.erase(values.begin());
  return values;
}

parsed<http_call> get_search(route_request& request) {
  std::optional<http_target> once;
  const auto further_boosts = take_repeats(once, request.target, "boost");
  const auto further_facet_queries = take_repeats(once, request.target, "facet_query");
  for (const auto& key : take_repeats(once, request.target, "sort")) // sort=a&sort=b is sort=a,b
    once->parameters.back().second.append(",").append(key);
  const auto& target = once ? *once : request.target;
  if (auto known = target.allow(search_parameters()); !known)
    return problem(problems::bad_parameter, known.error().detail);
  auto call = default_search(request.options);
  const auto parameter = [&](std::string_view name) { return target.parameter(name); };
  if (auto read = read_search(parameter, call); !read)
    return problem(problems::bad_parameter, read.error().detail);
  for (const auto& text : further_facet_queries)
    if (auto read = read_facet_query(text, call.search); !read)
      return problem(problems::bad_parameter, read.error().detail);
  call.search.boosts.insert(call.search.boosts.end(), further_boosts.begin(), further_boosts.end());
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
