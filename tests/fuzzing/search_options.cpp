// A value and a search in a collection with points, HTML, parts of words and a rule. The input has a query,
// `near`, `box`, a boost, a collation and a facet's query, each on its own line, and then the value.

#include "base/utf8.hpp"
#include "command/check_search.hpp"
#include "command/ranking_options.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/words/html_text.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"
#include "tests/fuzzing/snippet_check.hpp"

#include <cmath>

namespace troupe::fuzzing {

namespace search_options_target {
namespace {

using namespace search;

catalog make_shop() {
  auto made = catalog::make({});
  require_success(made, "a catalog can be made");
  const collection_settings settings{.prefix = "s/",
                                     .geo = {"at", "in.at"},
                                     .html = {"body"},
                                     .infix = {"code", "body"},
                                     .rules = {{"red door", true, {"s/2"}, {"s/1"}}}};
  collection_table table;
  std::vector<std::string> embed_anew;
  table.apply({"shop", settings}, index_t{1}, embed_anew);
  made->use(table);
  made->put("s/1",
            blob{R"({"code":"AB-1234-XY","body":"<p>Red <b>do</b>or","at":{"lat":90,"lng":0},"n":-3})"},
            media_type::json, revision_t{1});
  made->put("s/2", blob{R"({"code":"Éclair","at":[{"type":"Point","coordinates":[180,0]},7],"n":1e300})"},
            media_type::json, revision_t{2});
  return std::move(*made);
}

template <class T>
std::optional<T> if_good(const result<T>& read) {
  require(read || !read.error().detail.empty(), "a refusal says why");
  return read ? std::optional{*read} : std::nullopt;
}

search_request request_in(pieces& in) {
  search_request ask;
  ask.query = in.line();
  ask.as_you_type = ask.query.size() % 2 == 0;
  ask.near = if_good(read_near(in.line()));
  ask.box = if_good(read_box(in.line()));
  if (const auto boost = in.line(); if_good(read_boost(boost))) ask.boosts = {std::string{boost}};
  ask.collation = in.line();
  ask.sort = !ask.collation.empty() ? "code" : ask.near ? sort_by_distance : "";
  ask.facets = {{"code", 3, std::string{in.line()}}};
  ask.explain = true;
  return ask;
}

void check_hit(const search_request& ask, const search_hit& hit) {
  require(std::isfinite(hit.score), "a score is a number");
  if (hit.distance)
    require(ask.near && *hit.distance >= 0 && *hit.distance <= ask.near->radius.value_or(20'100'000),
            "a hit is within the radius");
  check_marks(hit.highlights);
}

void run(std::string_view input) {
  static catalog shop = make_shop();
  pieces in{input};
  const auto ask = request_in(in);
  const auto value = in.rest();
  if (is_utf8(value)) require(is_utf8(text_of_html(value)), "the text of HTML is UTF-8");
  if (check_search(ask)) return;
  shop.put("s/3", blob{value}, media_type::json, revision_t{3});
  const auto found = search_in(shop, ask);
  require(found.hits.size() <= found.total && found.total <= 3, "each hit counts once");
  for (const auto& hit : found.hits)
    check_hit(ask, hit);
  shop.erase("s/3");
  while (shop.merge_some()) {
  }
}

} // namespace
} // namespace search_options_target

constinit const target search_options{"search_options", search_options_target::run};

} // namespace troupe::fuzzing
