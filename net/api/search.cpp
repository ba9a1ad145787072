// GET and POST /v1/search. The parameters of GET have the names that the members of the JSON body of POST
// have.

#include "command/check_search.hpp"
#include "config/units.hpp"
#include "net/api/body.hpp"
#include "net/api/documents.hpp"
#include "net/api/search_render.hpp"
#include "net/json/text.hpp"

#include <charconv>
#include <chrono>

namespace troupe::net {

namespace {

using namespace api;
using kind = json_node::kind;

constexpr std::chrono::milliseconds timeout_max{60'000};

struct search_call {
  search_request search;
  std::uint32_t timeout_ms;

  explicit search_call(const api_options& node) : timeout_ms(node.timeout_ms) {
    search.syntax = node.default_syntax;
  }
};

/// Sets what one parameter says. Returns what is wrong with its text, or nothing.
using setter = std::string (*)(search_call&, std::string_view);

template <auto Member>
std::string set_text(search_call& call, std::string_view text) {
  call.search.*Member = text;
  return {};
}

template <auto Member>
std::string set_words(search_call& call, std::string_view text) {
  if (!is_utf8(text)) return "is not valid UTF-8";
  return set_text<Member>(call, text);
}

template <auto Member>
std::string set_count(search_call& call, std::string_view text) {
  const auto number = parse_u64(text);
  if (!number || *number > UINT32_MAX) return "is a whole number that is not negative";
  call.search.*Member = static_cast<std::uint32_t>(*number);
  return {};
}

template <auto Member>
std::string set_flag(search_call& call, std::string_view text) {
  if (text != "true" && text != "false") return "is true or false";
  call.search.*Member = text == "true";
  return {};
}

template <auto Member>
std::string set_number(search_call& call, std::string_view text) {
  double number = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code != std::errc{} || end != text.data() + text.size()) return "is a number";
  call.search.*Member = number;
  return {};
}

std::string set_mode(search_call& call, std::string_view text) {
  if (text != "text" && text != "semantic" && text != "hybrid") return "is text, semantic or hybrid";
  call.search.mode = text == "text"       ? search_mode::text
                     : text == "semantic" ? search_mode::semantic
                                          : search_mode::hybrid;
  return {};
}

std::string set_syntax(search_call& call, std::string_view text) {
  if (text != "plain" && text != "query") return "is plain or query";
  call.search.syntax = text == "plain" ? search_syntax::plain : search_syntax::query;
  return {};
}

std::string set_typos(search_call& call, std::string_view text) {
  if (text != "auto" && text != "0") return "is auto or 0";
  call.search.typos = text == "auto";
  return {};
}

/// "price", "price:asc" or "price:desc". Any other colon belongs to the name.
std::string set_sort(search_call& call, std::string_view text) {
  call.search.descending = text.ends_with(":desc");
  if (call.search.descending || text.ends_with(":asc")) text = text.substr(0, text.rfind(':'));
  if (text.empty()) return "needs the name of a field";
  call.search.sort = text;
  return {};
}

std::string set_consistency(search_call& call, std::string_view text) {
  if (text != "linearizable" && text != "stale") return "is linearizable or stale";
  call.search.freshness = text == "stale" ? consistency::stale : consistency::linearizable;
  return {};
}

std::string set_min_revision(search_call& call, std::string_view text) {
  const auto number = parse_u64(text);
  if (!number) return "is a revision: a whole number that is not negative";
  call.search.min_revision = revision_t{*number};
  return {};
}

std::string set_timeout(search_call& call, std::string_view text) {
  const auto time = config::parse_duration(text);
  if (!time) return "is wrong: " + time.error().detail;
  if (time->count() < 1 || *time > timeout_max) return "is at least 1ms and at most 60s";
  call.timeout_ms = static_cast<std::uint32_t>(time->count());
  return {};
}

std::string set_vectors(search_call& call, std::string_view text) {
  if (text != "wait") return "is wait, or left out";
  call.search.wait_vectors = true;
  return {};
}

/// A part of a search that has the same text as a parameter and as a member of the body.
struct scalar {
  std::string_view name;
  kind type; ///< of the member
  setter set;
  bool is_key = false; ///< the member may also be {"base64":...}
};

using r = search_request;
constexpr std::array scalars{
    scalar{"q", kind::string, set_words<&r::query>},
    scalar{"mode", kind::string, set_mode},
    scalar{"syntax", kind::string, set_syntax},
    scalar{"typos", kind::string, set_typos},
    scalar{"as_you_type", kind::boolean, set_flag<&r::as_you_type>},
    scalar{"sort", kind::string, set_sort},
    scalar{"limit", kind::number, set_count<&r::limit>},
    scalar{"offset", kind::number, set_count<&r::offset>},
    scalar{"prefix", kind::string, set_text<&r::prefix>, true},
    scalar{"filter", kind::string, set_words<&r::filter>},
    scalar{"consistency", kind::string, set_consistency},
    scalar{"min_revision", kind::number, set_min_revision},
    scalar{"timeout", kind::string, set_timeout},
    scalar{"vectors", kind::string, set_vectors},
    scalar{"explain", kind::boolean, set_flag<&r::explain>},
    scalar{"values", kind::boolean, set_flag<&r::values>},
    scalar{"highlights", kind::boolean, set_flag<&r::highlights>},
    scalar{"text_weight", kind::number, set_number<&r::text_weight>},
    scalar{"vector_weight", kind::number, set_number<&r::vector_weight>},
    scalar{"min_similarity", kind::number, set_number<&r::min_similarity>},
    scalar{"paged", kind::boolean, set_flag<&r::paged>},
    scalar{"cursor", kind::string, set_text<&r::cursor>},
};
constexpr std::size_t lists = 3; ///< fields, facets, vector

/// "field" or "field:limit". Without a number after it, a colon belongs to the name.
facet_request facet_of(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon != std::string_view::npos)
    if (const auto limit = parse_u64(text.substr(colon + 1)); limit && *limit <= UINT32_MAX)
      return {std::string{text.substr(0, colon)}, static_cast<std::uint32_t>(*limit)};
  return {std::string{text}, facet_request{}.limit};
}

result<facet_request> facet_of(json_node& node, const std::string& where) {
  if (node.tag == kind::string) return facet_of(node.text);
  if (node.tag != kind::object)
    return wrong(where, "must be \"field\", \"field:limit\" or {\"field\",\"limit\"}");
  auto found = members(node, std::array<std::string_view, 2>{"field", "limit"}, where);
  if (!found) return found.error();
  auto [field, limit] = *found;
  if (!field || field->tag != kind::string) return wrong(where, "\"field\" must be a string");
  facet_request facet{std::move(field->text), facet_request{}.limit};
  if (!limit) return facet;
  const auto number = limit->tag == kind::number ? parse_u64(limit->text) : std::nullopt;
  if (!number || *number > UINT32_MAX) return wrong(where, "\"limit\" must be a whole number");
  facet.limit = static_cast<std::uint32_t>(*number);
  return facet;
}

result<void> read_lists(json_node* fields, json_node* facets, json_node* vector, search_request& into) {
  for (auto [list, name] : {std::pair{fields, "fields"}, std::pair{facets, "facets"}})
    if (list && list->tag != kind::array) return wrong(name, "must be an array");
  if (vector && vector->tag != kind::vector) return wrong("vector", "must be an array of numbers");
  for (std::size_t i = 0; fields && i < fields->children.size(); ++i) {
    auto& node = fields->children[i];
    if (node.tag != kind::string) return wrong("fields[" + std::to_string(i) + "]", "must be a string");
    into.fields.push_back(std::move(node.text));
  }
  for (std::size_t i = 0; facets && i < facets->children.size(); ++i) {
    auto facet = facet_of(facets->children[i], "facets[" + std::to_string(i) + "]");
    if (!facet) return facet.error();
    into.facets.push_back(std::move(*facet));
  }
  if (vector) into.vector = std::move(vector->numbers);
  return {};
}

result<void> read_member(const scalar& one, json_node& node, search_call& call) {
  static constexpr std::string_view names[]{"null", "true or false", "a number", "a string"};
  const std::string name{one.name};
  if (one.is_key && node.tag == kind::object)
    if (auto bytes = read_json_bytes(node)) {
      node.tag = kind::string;
      node.text = *std::move(bytes);
    }
  if (node.tag != one.type)
    return wrong(name, "must be " + std::string{names[static_cast<std::size_t>(one.type)]});
  const std::string_view text = node.tag != kind::boolean ? std::string_view{node.text}
                                : node.truth              ? "true"
                                                          : "false";
  if (auto bad = one.set(call, text); !bad.empty()) return error{errc::invalid_argument, name + " " + bad};
  return {};
}

result<void> read_members(json_node& root, search_call& call) {
  static constexpr auto known = [] {
    std::array<std::string_view, lists + scalars.size()> names{"fields", "facets", "vector"};
    for (std::size_t i = 0; i < scalars.size(); ++i)
      names[lists + i] = scalars[i].name;
    return names;
  }();
  auto found = members(root, known, "the body");
  if (!found) return found.error();
  for (std::size_t i = 0; i < scalars.size(); ++i)
    if (auto* node = (*found)[lists + i])
      if (auto read = read_member(scalars[i], *node, call); !read) return read;
  return read_lists((*found)[0], (*found)[1], (*found)[2], call.search);
}

/// The answer has one member for each facet, so a field may be given only once.
parsed<void> check_facets(const search_request& search) {
  for (auto one = search.facets.begin(); one != search.facets.end(); ++one)
    if (std::find_if(search.facets.begin(), one, [&](auto& f) { return f.field == one->field; }) != one)
      return problem(problems::bad_search, "facets: \"" + one->field + "\" is given twice", {},
                     ",\"part\":\"facets\"");
  return {};
}

struct search_answer {
  static constexpr bool writes = false;
  search_view view;

  http_response render(const search_result& result) const {
    if (result.code != search_outcome::ok) return render_search_refused(result);
    return json_response(200, search_document(view, result));
  }
};

parsed<http_call> make_call(search_call&& call) {
  if (const auto bad = check_search(call.search)) return render_search_refused(*bad);
  if (auto valid = check_facets(call.search); !valid) return std::move(valid).response();
  const search_answer answer{search_view{call.search}};
  return http_call{std::move(call.search), call.timeout_ms, answer};
}

parsed<http_call> get_search(route_request& request) {
  const auto& target = request.target;
  if (auto valid = check_parameters(
          target, {"q",       "mode",   "syntax",     "typos",       "as_you_type",   "sort",
                   "limit",   "offset", "prefix",     "fields",      "filter",        "facets",
                   "timeout", "values", "highlights", "consistency", "min_revision",  "vectors",
                   "explain", "paged",  "cursor",     "text_weight", "vector_weight", "min_similarity"});
      !valid)
    return std::move(valid).response();
  search_call call{request.options};
  for (auto& one : scalars)
    if (const auto given = target.parameter(one.name))
      if (auto bad = one.set(call, *given); !bad.empty())
        return problem(problems::bad_parameter, std::string{one.name} + " " + bad);
  if (const auto given = target.parameter("fields"))
    each_part(*given, [&](std::string_view field) { call.search.fields.emplace_back(field); });
  if (const auto given = target.parameter("facets"))
    each_part(*given, [&](std::string_view facet) { call.search.facets.push_back(facet_of(facet)); });
  return make_call(std::move(call));
}

parsed<http_call> post_search(route_request& request) {
  auto root = read_body(request, {});
  if (!root) return std::move(root).response();
  search_call call{request.options};
  if (auto read = read_members(*root, call); !read) return problem(problems::bad_body, read.error().detail);
  return make_call(std::move(call));
}

constexpr std::string_view get_search_openapi = R"json(
"get": {
  "operationId": "getSearch", "tags": ["search"],
  "summary": "Find values by words, by meaning, or by both",
  "description": "Any node answers from its own index. With consistency=linearizable (the default) the
    answer sees every write that was answered before; vectors lag by nature, and vector_revision says
    how far they are. docs/search.md describes the query language.",
  "parameters": [
    {
      "name": "q",
      "in": "query",
      "description": "What to look for, as a person types it: words in any order, no special characters.
        Needed unless there is a `cursor`",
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
      "description": "Order the hits by a field and not by score: `price`, `price:desc`; `@revision:desc` has
        the newest values first. In text mode only",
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
      "description": "Only keys that begin so",
      "schema": {"type": "string"}
    },
    {
      "name": "filter",
      "in": "query",
      "description": "Also has to match and does not rank: `price<20 tags=blue`",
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
      "description": "The index has to hold this revision",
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
      "description": "`wait`: the vectors have to be as fresh as the words",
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
      "description": "`false` leaves out why a hit matches",
      "schema": {"type": "boolean"}
    },
    {
      "name": "text_weight",
      "in": "query",
      "description": "Of the words, in hybrid mode; the default is 1",
      "schema": {"type": "number", "minimum": 0}
    },
    {
      "name": "vector_weight",
      "in": "query",
      "description": "Of the meaning, in hybrid mode; the default is 1",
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
      "name": "paged",
      "in": "query",
      "description": "`true`: answer a cursor with which the next page goes on in the same results",
      "schema": {"type": "boolean"}
    },
    {
      "name": "cursor",
      "in": "query",
      "description": "Of an earlier answer of the same node; all else but limit and timeout is then
        ignored",
      "schema": {"type": "string"}
    }
  ],
  "responses": {
)json";

constexpr std::string_view search_responses_openapi = R"json(
    "200": {
      "description": "The best hits",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/SearchResult"}}}
    },
    "400": {"$ref": "#/components/responses/BadSearch"},
    "410": {"$ref": "#/components/responses/CursorGone"},
    "401": {"$ref": "#/components/responses/Unauthenticated"},
    "403": {"$ref": "#/components/responses/Forbidden"},
    "421": {"$ref": "#/components/responses/ForeignHost"},
    "503": {"$ref": "#/components/responses/Unavailable"},
    "504": {"$ref": "#/components/responses/IndexBehind"}
  }
}
)json";

constexpr std::string_view post_search_openapi = R"json(
"post": {
  "operationId": "postSearch", "tags": ["search"],
  "summary": "The same with a JSON body, and with a vector",
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Search"}}}
  },
  "responses": {
    "411": {"$ref": "#/components/responses/LengthRequired"},
    "413": {"$ref": "#/components/responses/TooLarge"},
    "415": {"$ref": "#/components/responses/UnsupportedMediaType"},
)json";

constexpr route search_table[]{
    {http_method::get, "/v1/search", route_family::search, get_search, get_search_openapi,
     search_responses_openapi},
    {http_method::post, "/v1/search", route_family::search, post_search, post_search_openapi,
     search_responses_openapi},
};

} // namespace

constinit const route_table search_routes{search_table};

} // namespace troupe::net
