// GET and POST /v1/search, and POST /v1/searches. The parameters of GET have the names that the members of
// the JSON body of POST have.

#include "command/several_searches.hpp"
#include "net/api/body.hpp"
#include "net/api/parameters.hpp"
#include "net/api/problems.hpp"
#include "net/api/responses.hpp"
#include "net/api/search_render.hpp"
#include "net/json/documents.hpp"
#include "net/json/search_call.hpp"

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

constexpr std::string_view get_search_openapi = R"json(
"get": {
  "operationId": "getSearch", "tags": ["search"],
  "summary": "Find values by words, by meaning, or by both",
  "description": "Any node answers from its own index. With consistency=linearizable (the default) the
    answer sees every write that was answered before; vectors lag by nature, and vector_revision says
    how far they are. docs/reference/queries.md describes the query language.",
  "parameters": [
    {
      "name": "q",
      "in": "query",
      "description": "What to look for, as a person types it: words in any order, no special characters.
        `*` finds all values, and so does none beside `filter`, `facets`, `sort` or `prefix`",
      "schema": {"type": "string", "maxLength": 8192},
      "example": "blue shoes"
    },
    {
      "name": "mode",
      "in": "query",
      "description": "By words (`text`, the default), by meaning, or by both (the sum of the scaled scores)",
      "schema": {"type": "string", "enum": ["text", "semantic", "hybrid"]}
    },
    {
      "name": "syntax",
      "in": "query",
      "description": "`plain`, or `query`: words, \"phrases\", prefix*, fuzzy~1, -without, OR, (groups),
        field:word. The default is `plain`, unless the node sets `[search] default_syntax`",
      "schema": {"type": "string", "enum": ["plain", "query"]}
    },
    {
      "name": "typos",
      "in": "query",
      "description": "With the plain syntax a word that no value has stands for the most similar ones
        (`auto`, the default); `0` looks only for what was typed",
      "schema": {"type": "string", "enum": ["auto", "0"]}
    },
    {
      "name": "as_you_type",
      "in": "query",
      "description": "`true`: the last word of a plain query may be the beginning of one",
      "schema": {"type": "boolean"}
    },
    {
      "name": "sort",
      "in": "query",
      "description": "Order the hits by up to four fields: `price:desc,name`; `@revision:desc` has
        the newest values first. Not in semantic mode; in hybrid mode it implies `relevant`",
      "schema": {"type": "string"}
    },
    {
      "name": "limit",
      "in": "query",
      "description": "Hits on one page; the default is 10",
      "schema": {"type": "integer", "minimum": 1, "maximum": 1000}
    },
    {
      "name": "offset",
      "in": "query",
      "description": "Hits to leave out; with limit at most 10000",
      "schema": {"type": "integer", "minimum": 0, "maximum": 10000}
    },
    {
      "name": "prefix",
      "in": "query",
      "description": "Only keys with this prefix",
      "schema": {"type": "string"}
    },
    {
      "name": "filter",
      "in": "query",
      "description": "Conditions that hits must meet, without effect on the ranking: `price<20 tags=blue`",
      "schema": {"type": "string", "maxLength": 8192}
    },
    {
      "name": "fields",
      "in": "query",
      "description": "Words without a field look only in these JSON fields, with commas between:
        `title,body`, or `title^5,body` to let the title count more. Values that are text have no fields",
      "schema": {"type": "string"}
    },
    {
      "name": "facets",
      "in": "query",
      "description": "Count the values of these fields over all matches: `field` or `field:limit`, with
        commas between: `colour,tags:5`",
      "schema": {"type": "string"}
    },
    {
      "name": "consistency",
      "in": "query",
      "description": "`linearizable`, the default, sees every write answered before; `stale` answers from
        what this node has indexed",
      "schema": {"type": "string", "enum": ["linearizable", "stale"]}
    },
    {
      "name": "min_revision",
      "in": "query",
      "description": "Wait until the index includes this revision",
      "schema": {"type": "integer", "format": "int64", "minimum": 0}
    },
    {
      "name": "timeout",
      "in": "query",
      "description": "How long to wait for the index: `2s`, at most `60s`",
      "schema": {"type": "string"}
    },
    {
      "name": "vectors",
      "in": "query",
      "description": "`wait`: wait until the vector index has caught up with the text index",
      "schema": {"type": "string", "enum": ["wait"]}
    },
    {
      "name": "explain",
      "in": "query",
      "description": "`true` shows the parts of each score",
      "schema": {"type": "boolean"}
    },
    {
      "name": "values",
      "in": "query",
      "description": "`false` leaves the values out",
      "schema": {"type": "boolean"}
    },
    {
      "name": "highlights",
      "in": "query",
      "description": "`false` leaves out why a hit matches; `html` adds each snippet as escaped HTML",
      "schema": {"type": "string", "enum": ["true", "false", "html"]}
    },
    {
      "name": "text_weight",
      "in": "query",
      "description": "Weight of the text score in hybrid mode; the default is 1",
      "schema": {"type": "number", "minimum": 0}
    },
    {
      "name": "vector_weight",
      "in": "query",
      "description": "Weight of the semantic score in hybrid mode; the default is 1",
      "schema": {"type": "number", "minimum": 0}
    },
    {
      "name": "min_similarity",
      "in": "query",
      "description": "In semantic and hybrid mode: values whose meaning is less similar are not found by it.
        In the scale of the scores of a search by meaning",
      "schema": {"type": "number"}
    },
    {
      "name": "collection",
      "in": "query",
      "description": "Only the keys of this collection, by its settings",
      "schema": {"type": "string"}
    },
    {
      "name": "distinct",
      "in": "query",
      "description": "Of the values that are equal in this field only the first is a hit; `total` and
        facets count such groups",
      "schema": {"type": "string"}
    },
    {
      "name": "select",
      "in": "query",
      "description": "Show only these members of JSON values, with commas between: `name,author.name`",
      "schema": {"type": "string"}
    },
    {
      "name": "relevant",
      "in": "query",
      "description": "In semantic and hybrid mode: only near values are found by meaning, and counted",
      "schema": {"type": "boolean"}
    },
    {
      "name": "fill",
      "in": "query",
      "description": "Values with some of the words follow where fewer than this many have all. The
        default is `limit`, at least 10; with `sort` it is 10",
      "schema": {"type": "integer", "minimum": 0, "maximum": 10000}
    },
    {
      "name": "paged",
      "in": "query",
      "description": "`true`: return a cursor for the next page of the same results",
      "schema": {"type": "boolean"}
    },
    {
      "name": "cursor",
      "in": "query",
      "description": "From an earlier response of the same node; all else but limit, timeout and
        highlights=html is then ignored",
      "schema": {"type": "string"}
    }
  ],
  "responses": {
    "200": {
      "description": "The best hits",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/SearchResult"}}}
    }
  }
}
)json";

constexpr std::string_view post_search_openapi = R"json(
"post": {
  "operationId": "postSearch", "tags": ["search"],
  "summary": "Search with a JSON body, which may have a query vector",
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Search"}}}
  },
  "responses": {
    "200": {
      "description": "The best hits",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/SearchResult"}}}
    }
  }
}
)json";

constexpr std::string_view post_searches_openapi = R"json(
"post": {
  "operationId": "postSearches", "tags": ["search"],
  "summary": "Run several searches at one revision",
  "description": "If one of them is wrong, all fail, and `part` names it: `searches[2].filter`.",
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Searches"}}}
  },
  "responses": {
    "200": {
      "description": "A result for each search, in their order",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/SearchResults"}}}
    }
  }
}
)json";

constexpr route search_table[]{
    {http_method::get, "/v1/search", route_family::search, get_search, get_search_openapi,
     read_errors(errors::bad_search, errors::cursor_gone, errors::index_behind)},
    {http_method::post, "/v1/search", route_family::search, post_search, post_search_openapi,
     read_errors(errors::bad_search, errors::cursor_gone, errors::index_behind)},
    {http_method::post, "/v1/searches", route_family::search, post_searches, post_searches_openapi,
     read_errors(errors::bad_search, errors::index_behind)},
};

} // namespace

constinit const route_table search_routes{search_table};

} // namespace troupe::net
