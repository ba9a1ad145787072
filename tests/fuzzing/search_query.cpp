// A search in a small index, with highlights, facets and explanations. The input has a query, a filter, a
// prefix and a field, each on its own line, and then the list of synonyms. The field is also read as an
// order.

#include "command/check_search.hpp"
#include "command/sort_text.hpp"
#include "search/engine/engine.hpp"
#include "search/words/query_parser.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"
#include "tests/fuzzing/snippet_check.hpp"

namespace troupe::fuzzing {

namespace search_query_target {
namespace {

using namespace search;

engine make_library() {
  engine_settings settings;
  settings.scope.synonyms_key = "synonyms";
  settings.vectors.emplace();
  settings.vectors->dimension = 2;
  auto made = engine::make(settings);
  require_success(made, "an engine can be made");
  std::uint64_t revision = 0;
  auto put = [&](std::string_view key, std::string_view value, media_type type) {
    made->put(key, blob{value}, type, revision_t{++revision});
    const float vector[2] = {1, static_cast<float>(revision)};
    require_success(made->put_embedding(key, revision_t{revision}, {{0, 4}}, vector),
                    "a vector can be added");
  };
  put("text/1", "The quick brown foxes are jumping over lazy dogs; the dogs slept.", media_type::text);
  put("text/2",
      "Stra\xc3\x9f"
      "e und \xc3\x84pfel, na\xc3\xaf"
      "ve caf\xc3\xa9s \xe6\x9d\xb1\xe4\xba\xac",
      media_type::text);
  put("json/1",
      R"({"title":"Red door","price":12.5,"tags":["blue","in stock"],"new":true,"author":{"name":"Ann"}})",
      media_type::json);
  put("json/2", R"({"title":"Blue sky","price":99,"tags":["red"],"new":false})", media_type::json);
  std::string words;
  for (int i = 0; i < 300; ++i)
    words += "word" + std::to_string(i) + (i % 7 == 0 ? ". Dog " : " ");
  put("text/3", words, media_type::text);
  while (made->merge_some()) {
  }
  return std::move(*made);
}

void check_place(const query_problem& problem, std::string_view text) {
  require(!problem.detail.empty(), "a refusal says why");
  require(problem.begin <= problem.end && problem.end <= text.size(), "a problem has its place in the text");
}

void check_hit(const search_hit& hit) {
  require(hit.score == hit.score, "a score is a number");
  check_marks(hit.highlights);
}

void run(std::string_view input) {
  static engine library = make_library();
  static analyzer words = analyzer::make({}).value();
  pieces in{input};
  search_request ask;
  ask.query = in.line();
  ask.syntax = search_syntax::query;
  ask.filter = in.line();
  ask.prefix = in.line();
  if (auto field = in.line(); !field.empty()) ask.fields = {std::string(field)};
  library.put("synonyms", blob{in.rest()}, media_type::text, revision_t{1'000});
  ask.facets = {{"tags", 3}, {"price", 2}, {"new", 2}};
  ask.explain = true;
  auto query = parse_query(ask.query, words);
  if (auto* problem = std::get_if<query_problem>(&query)) check_place(*problem, ask.query);
  auto stored = parse_boost_condition(ask.filter, words, ask.now_ms);
  if (auto* problem = std::get_if<query_problem>(&stored)) check_place(*problem, ask.filter);
  auto filter = parse_search_filter(ask.filter, words, ask.now_ms);
  if (auto* problem = std::get_if<query_problem>(&filter)) check_place(*problem, ask.filter);
  bool readable = (asks_for_all(ask) || !std::holds_alternative<query_problem>(query)) &&
                  !std::holds_alternative<query_problem>(filter);
  auto typed = ask;
  typed.syntax = search_syntax::plain;
  typed.as_you_type = input.size() % 2 == 0;
  typed.filter.clear();
  if (!check_search(typed))
    require(library.search(typed).code == search_outcome::ok, "what people type is never wrong");
  if (auto sorted = ask;
      !ask.fields.empty() && read_sort(ask.fields.front(), sorted).empty() && !check_search(sorted)) {
    const auto found = library.search(sorted);
    if (found.code == search_outcome::ok)
      require(found.total == library.search(ask).total, "an order loses no hit");
  }
  for (auto mode : {search_mode::text, search_mode::hybrid}) {
    ask.mode = mode;
    if (mode == search_mode::hybrid) ask.vector = {1, 2};
    if (check_search(ask)) continue;
    auto found = library.search(ask);
    if (found.code != search_outcome::ok) continue;
    require(readable, "what cannot be read is not searched for");
    require(found.hits.size() <= found.total, "all hits count");
    for (auto& hit : found.hits)
      check_hit(hit);
  }
}

} // namespace
} // namespace search_query_target

constinit const target search_query{"search_query", search_query_target::run};

} // namespace troupe::fuzzing
