#include "net/rest/route_advice.hpp"

#include "net/http/problems.hpp"

#include <set>

namespace troupe::net {

namespace {

struct guessed_route {
  std::string_view segments; ///< A space surrounds each of these path segments.
  std::string_view advice;
};

constexpr guessed_route guessed_routes[]{
    {" search _search query ",
     "search with GET /v1/search?q=WORDS, and in one collection with GET /v1/search?collection=NAME&q=WORDS; "
     "POST /v1/search takes the same names as JSON"},
    {" multi-search multi_search _msearch ",
     R"(send several searches as {"searches": [...]} to POST /v1/searches)"},
    {" documents _doc points ",
     "documents are keys: write an array of them with POST /v1/import?prefix=NAME/&key_field=id, "
     "list them with GET /v1/kv?prefix=NAME/, and use one with GET /v1/kv/NAME/ID, or with PUT, PATCH or "
     "DELETE there"},
    {" collections collection indexes index settings ",
     "create or replace a collection of the keys NAME/... with PUT /v1/collections/NAME "
     "and its settings as JSON, such as {}; GET and DELETE work there too, and GET /v1/collections lists "
     "all"},
    {" incr incrby increment decr ", R"(count with POST /v1/incr and {"key": KEY, "by": 1})"},
    {" persist ", R"(remove an expiry with POST /v1/touch and {"key": KEY, "ttl": "never"})"},
    {" expire ttl ",
     R"(set a TTL with POST /v1/touch and {"key": KEY, "ttl": "60s"}, or with PUT /v1/kv/KEY?ttl=60s)"},
    {" kv keys key get set put range scan ",
     "write a key with PUT /v1/kv/KEY and its value as the body; GET and DELETE work there too, and for many "
     "keys at /v1/kv?prefix=PREFIX"},
    {" mget ", R"(read several keys with POST /v1/txn and {"success": [{"get": {"key": KEY}}]})"},
    {" batch mset _bulk ",
     R"(write many keys with POST /v1/bulk and {"items": [{"key": KEY, "value": VALUE}]})"},
    {" watch subscribe ", "follow changes with GET /v1/watch?key=KEY or GET /v1/watch?prefix=PREFIX"},
    {" lease grant ", R"(grant a lease with POST /v1/leases and {"ttl": "60s"})"},
    {" lock locks ", "take a lock with PUT /v1/kv/KEY?ttl=60s, the header If-None-Match: * and your name as "
                     "the body, or with a client library"},
    {" status stats info version members nodes ", "read the status and the members with GET /v1/cluster"},
    {" health ping ", "probe a node with GET /healthz or GET /readyz"},
    {" tasks ", "there are no tasks to wait for: GET /v1/search finds every write that was answered"},
};

/// The last segment that the table knows decides, because it is the most specific one.
std::string_view guessed_advice(std::span<const std::string> segments) {
  for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
    // What follows /v1/kv/ arrives as one segment, since it is taken for a key.
    const auto word = " " + segment->substr(segment->rfind('/') + 1) + " ";
    for (const auto& guess : guessed_routes)
      if (guess.segments.find(word) != std::string_view::npos) return guess.advice;
  }
  return {};
}

/// Lists the routes that begin as the path does, or else the beginnings of all routes.
std::string routes_near(std::span<const std::string> segments) {
  constexpr std::string_view version = "/v1/";
  const auto wanted = std::string{version} + (segments.size() > 1 ? segments[1] : "");
  std::set<std::string> near;
  std::set<std::string> all;
  for (const auto* table : routes())
    for (const auto& one : *table) {
      if (!one.path.starts_with(version)) continue;
      const auto beginning = one.path.substr(0, one.path.find('/', version.size()));
      all.emplace(beginning);
      if (beginning == wanted) near.insert(std::string{to_string(one.method)}.append(" ").append(one.path));
    }
  std::string list;
  for (const auto& one : near.empty() ? all : near)
    list.append(list.empty() ? "" : ", ").append(one);
  return (near.empty() ? "routes begin with " : "similar routes are ") + list;
}

} // namespace

http_response no_route(const route_match& match, std::span<const std::string> segments) {
  const std::string advice{guessed_advice(segments)};
  if (!match.allow.empty())
    return problem(problems::method_not_allowed,
                   "this path supports " + match.allow + (advice.empty() ? "" : "; " + advice),
                   "Allow: " + match.allow + "\r\n");
  return problem(problems::no_such_route, (advice.empty() ? routes_near(segments) : advice) +
                                              "; all routes are described at /docs and in /openapi.json");
}

} // namespace troupe::net
