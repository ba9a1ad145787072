// /v1/search, vectors that come with values, and readiness with a text index.

#include "command/vectors.hpp"
#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::http_api_search_tests {
namespace {

using namespace test;
namespace json = boost::json;
using ::testing::HasSubstr;

class http_api_search_test : public http_api_test {
protected:
  search_request asked(http_request request) {
    return std::get<search_request>(accepted(std::move(request)).body);
  }
  json::object shown(const http_call& call, const search_result& result) {
    const auto response = call.renderer.render(result);
    EXPECT_EQ(response.status, 200u) << response.body.view();
    return json::parse(response.body.view()).as_object();
  }
};

search_result one_hit() {
  search_result result;
  search_hit hit;
  hit.key = "a";
  hit.mod_revision = revision_t{7};
  hit.value = blob{"{\"n\":1}"};
  hit.type = media_type::json;
  hit.score = 0.1;
  hit.highlights.push_back({"title", "two \xc3\xa4 words", {{0, 3}, {7, 12}}});
  result.hits.push_back(std::move(hit));
  result.total = 12;
  result.indexed_revision = revision_t{40};
  result.vector_revision = revision_t{38};
  result.took_us = 1'250;
  return result;
}

TEST_F(http_api_search_test, get_and_post_have_the_same_parameters) {
  search_request expected;
  expected.query = "a \"b c\"";
  expected.mode = search_mode::hybrid;
  expected.syntax = search_syntax::query;
  expected.typos = false;
  expected.as_you_type = true;
  expected.limit = 5;
  expected.offset = 2;
  expected.prefix = "p/";
  expected.filter = "price<20";
  expected.fields = {"title", "author.name"};
  expected.facets = {{"tags", 10}, {"a:b", 3}};
  expected.freshness = consistency::stale;
  expected.min_revision = revision_t{9};
  expected.wait_vectors = true;
  expected.explain = true;
  expected.values = false;
  expected.highlights = false;
  expected.paged = true;
  expected.text_weight = 0.5;
  expected.vector_weight = 2;
  expected.min_similarity = -0.25;
  const auto call =
      accepted(get("/v1/search?q=a+%22b%20c%22&mode=hybrid&limit=5&offset=2&prefix=p%2F&filter=price%3C20"
                   "&fields=title,author.name&facets=tags,a:b:3&consistency=stale&min_revision=9"
                   "&syntax=query&typos=0&as_you_type=true&vectors=wait&explain=true&values=false&highlights="
                   "false&paged=true"
                   "&text_weight=0.5&vector_weight=2&min_similarity=-0.25&timeout=1500ms"));
  EXPECT_EQ(std::get<search_request>(call.body), expected);
  EXPECT_EQ(call.timeout_ms, 1'500u);
  const auto posted =
      accepted(post("/v1/search", R"({"q":"a \"b c\"","mode":"hybrid","limit":5,"offset":2,"prefix":"p/",
    "filter":"price<20","fields":["title","author.name"],"facets":["tags",{"field":"a:b","limit":3}],
    "syntax":"query","typos":"0","as_you_type":true,
    "consistency":"stale","min_revision":9,"vectors":"wait","explain":true,"values":false,"highlights":false,
    "paged":true,"text_weight":0.5,"vector_weight":2,"min_similarity":-0.25,"timeout":"1500ms"})"));
  EXPECT_EQ(std::get<search_request>(posted.body), expected);
  EXPECT_EQ(posted.timeout_ms, 1'500u);
}

TEST_F(http_api_search_test, missing_parameters_have_defaults) {
  const auto call = accepted(get("/v1/search?q=x"));
  search_request expected;
  expected.query = "x";
  EXPECT_EQ(std::get<search_request>(call.body), expected);
  EXPECT_EQ(call.timeout_ms, api.options().timeout_ms);
  EXPECT_EQ(asked(post("/v1/search", R"({"q":"x"})")), expected);
}

TEST_F(http_api_search_test, the_prefix_may_have_any_bytes) {
  EXPECT_EQ(asked(get("/v1/search?q=x&prefix=a%FF")).prefix, "a\xff");
  EXPECT_EQ(asked(post("/v1/search", R"({"q":"x","prefix":{"base64":"Yf8="}})")).prefix, "a\xff");
  for (const char* bad : {R"({"q":"x","prefix":{"base64":"?"}})", R"({"q":{"base64":"eA=="}})"})
    expect_problem(refused(post("/v1/search", bad)), 400, "bad-body");
}

TEST_F(http_api_search_test, a_vector_can_replace_the_query) {
  const auto search =
      asked(post("/v1/search", R"({"mode":"semantic","vector":[1,-0.5,1e-3,18446744073709551615]})"));
  EXPECT_EQ(search.vector, (std::vector<float>{1, -0.5f, 1e-3f, 18446744073709551615.0f}));
  EXPECT_TRUE(search.query.empty());
}

TEST_F(http_api_search_test, a_problem_names_the_part_and_the_position) {
  search_result result;
  result.code = search_outcome::bad_request;
  result.part = "q";
  result.detail = "this quote does not end";
  result.begin = 3;
  result.end = 5;
  const auto response = accepted(get("/v1/search?q=x")).renderer.render(result);
  expect_problem(response, 400, "bad-search");
  const auto document = json::parse(response.body.view()).as_object();
  EXPECT_EQ(document.at("part").as_string(), "q");
  EXPECT_EQ(document.at("position"), json::parse("[3,5]"));
  EXPECT_EQ(document.at("detail").as_string(), "q: this quote does not end");
  const auto empty = json::parse(refused(get("/v1/search?q=")).body.view()).as_object();
  EXPECT_EQ(empty.at("part").as_string(), "q");
  EXPECT_FALSE(empty.contains("position"));
}

TEST_F(http_api_search_test, renders_searches_without_a_result) {
  search_result result;
  result.code = search_outcome::not_yet;
  result.indexed_revision = revision_t{5};
  result.vector_revision = revision_t{4};
  const auto behind = accepted(get("/v1/search?q=x")).renderer.render(result);
  expect_problem(behind, 504, "index-behind");
  const auto document = json::parse(behind.body.view()).as_object();
  EXPECT_EQ(document.at("indexed_revision").as_int64(), 5);
  EXPECT_EQ(document.at("vector_revision").as_int64(), 4);
  result.code = search_outcome::cursor_gone;
  expect_problem(accepted(get("/v1/search?q=x")).renderer.render(result), 410, "cursor-gone");
  result.code = search_outcome::no_index;
  expect_problem(accepted(get("/v1/search?q=x")).renderer.render(result), 400, "search-off");
  expect_problem(
      accepted(get("/v1/search?q=x")).renderer.render(refusal{refusal_kind::overloaded, 0, "busy"}), 503,
      "overloaded");
  expect_problem(render_lost(accepted(get("/v1/search?q=x")), false), 504, "timed-out");
  expect_problem(accepted(get("/v1/search?q=x")).renderer.render(query_result{}), 500, "internal");
}

TEST_F(http_api_search_test, renders_hits) {
  EXPECT_EQ(accepted(get("/v1/search?q=x")).renderer.render(one_hit()).body.view(),
            "{\"hits\":[{\"key\":\"a\",\"score\":0.1,\"value\":{\"n\":1},\"media_type\":\"application/json\","
            "\"mod_revision\":7,\"highlights\":[{\"field\":\"title\",\"text\":\"two \xc3\xa4 words\","
            "\"marks\":[[0,3],[7,12]]}]}],\"total\":12,\"indexed_revision\":40,\"vector_revision\":38,"
            "\"took_ms\":1.25}\n");
  auto result = one_hit();
  result.hits[0].key = "\xff";
  result.hits[0].value = blob{"\x01\xff"};
  result.hits[0].type = media_type::bytes;
  const auto document = shown(accepted(get("/v1/search?q=x")), result);
  const auto& hit = document.at("hits").as_array()[0].as_object();
  EXPECT_EQ(hit.at("key"), json::parse(R"({"base64":"/w=="})"));
  EXPECT_EQ(hit.at("value"), json::parse(R"({"base64":"Af8="})"));
}

TEST_F(http_api_search_test, omits_values_and_highlights_on_request) {
  const auto call = accepted(get("/v1/search?q=x&values=false&highlights=false"));
  const auto document = json::parse(call.renderer.render(one_hit()).body.view()).as_object();
  const auto& hit = document.at("hits").as_array()[0].as_object();
  EXPECT_FALSE(hit.contains("value"));
  EXPECT_FALSE(hit.contains("highlights"));
  EXPECT_FALSE(document.contains("cursor"));
  EXPECT_FALSE(document.contains("facets"));
}

TEST_F(http_api_search_test, pages_have_a_cursor_until_the_last) {
  auto result = one_hit();
  result.cursor = "next";
  const auto first = accepted(get("/v1/search?q=x&paged=true"));
  EXPECT_EQ(shown(first, result).at("cursor").as_string(), "next");
  const auto second = accepted(get("/v1/search?cursor=next&limit=3"));
  EXPECT_EQ(std::get<search_request>(second.body).cursor, "next");
  result.cursor.clear();
  result.hits[0].value = {}; // the first page was requested without values
  const auto last = shown(second, result);
  EXPECT_TRUE(last.at("cursor").is_null());
  EXPECT_FALSE(last.at("hits").as_array()[0].as_object().contains("value"));
}

TEST_F(http_api_search_test, renders_facets_and_explanations) {
  auto result = one_hit();
  result.facets = {{"tags", {{"blue", 3}, {"\xff", 1}}},
                   {"in stock", {{"12345", 2}, {"12345", 1, facet_value::type::number}}},
                   {"year", {}}};
  search_explanation why;
  why.text = {{"word", "title", 1.5, 2, 10, 12.5, 1, 0.75}};
  why.text_score = 0.75;
  why.text_rank = 1;
  why.vector_score = std::numeric_limits<double>::infinity();
  why.passage = 3;
  result.hits[0].explanation = why;
  const auto document = shown(accepted(get("/v1/search?q=x")), result);
  EXPECT_EQ(document.at("facets"), json::parse(R"({"tags":[{"value":"blue","count":3,"filter":"tags=blue"},
                                    {"value":"?","count":1,"filter":"tags=\"?\""}],
                            "in stock":[{"value":"12345","count":2,"filter":"\"in stock\"=\"12345\""},
                                        {"value":12345,"count":1,"filter":"\"in stock\"=12345"}],
                            "year":[]})"));
  EXPECT_EQ(document.at("hits").as_array()[0].at("explanation"), json::parse(R"({"text":[{"term":"word",
    "field":"title","idf":1.5,"frequency":2,"length":10,"average_length":12.5,"weight":1,"score":0.75}],
    "text_score":0.75,"text_rank":1,"vector_score":null,"vector_rank":null,"passage":3})"));
}

TEST_F(http_api_search_test, reads_the_parameter_embed) {
  EXPECT_TRUE(std::get<write_request>(accepted(put("/v1/kv/a?embed=sync", "x", "text/plain")).body).embed);
  EXPECT_FALSE(std::get<write_request>(accepted(put("/v1/kv/a", "x", "text/plain")).body).embed);
  EXPECT_TRUE(std::get<write_request>(accepted(post("/v1/bulk?embed=sync", "{}")).body).embed);
  EXPECT_TRUE(std::get<write_request>(accepted(post("/v1/txn?embed=sync", "{}")).body).embed);
}

TEST_F(http_api_search_test, stores_vectors_with_values) {
  const auto call = accepted(post("/v1/bulk", R"({"items":[{"key":"a","value":"x","vector":[0.5,-1]},
    {"key":"b","value":{"vector":["kept",1]}}],"delete":["c"]})"));
  const auto write = transaction_of(call);
  ASSERT_EQ(write.success.size(), 4u);
  put_embedding_operation expected;
  expected.key = "a";
  expected.vectors = encode_vectors({{{0, 0}}, {0.5f, -1}});
  EXPECT_EQ(std::get<put_embedding_operation>(write.success[1]), expected);
  EXPECT_EQ(std::get<put_operation>(write.success[2]).value.view(), R"({"vector":["kept",1]})");
  command_result result;
  result.succeeded = true;
  result.revision = revision_t{6};
  EXPECT_EQ(call.renderer.render(result).body.view(), "{\"revision\":6,\"count\":3}\n");

  const auto txn = accepted(post("/v1/txn", R"({"success":[{"put":{"key":"a","value":1,"vector":[1,2]}}],
    "failure":[{"put":{"key":"b","value":1,"vector":[3,4]}}]})"));
  EXPECT_TRUE(std::holds_alternative<put_embedding_operation>(transaction_of(txn).success[1]));
  EXPECT_TRUE(std::holds_alternative<put_embedding_operation>(transaction_of(txn).failure[1]));
  result.results = {put_result{true}, put_embedding_result{true}, delete_result{false},
                    put_embedding_result{}};
  EXPECT_EQ(txn.renderer.render(result).body.view(),
            "{\"succeeded\":true,\"revision\":6,\"results\":[{\"put\":{\"created\":true}},"
            "{\"delete\":{\"deleted\":false}}]}\n");
  EXPECT_EQ(std::get<write_request>(txn.body).checks, checked_vectors::all);
}

TEST_F(http_api_search_test, is_ready_when_the_index_has_caught_up) {
  api_options options;
  options.search_on = true;
  api = http_api{options};
  const auto call = accepted(get("/readyz"));
  EXPECT_EQ(std::get<search_request>(call.body).freshness, consistency::linearizable);
  EXPECT_EQ(call.timeout_ms, api.options().ready_timeout_ms);
  EXPECT_EQ(call.renderer.render(one_hit()).body.view(), "{\"ready\":true,\"revision\":40}\n");
  auto result = one_hit();
  result.code = search_outcome::no_index;
  EXPECT_EQ(call.renderer.render(result).status, 200u);
  result.code = search_outcome::not_yet;
  expect_problem(call.renderer.render(result), 503, "not-ready");
  result.code = search_outcome::bad_request;
  expect_problem(call.renderer.render(result), 500, "internal");
  EXPECT_TRUE(std::holds_alternative<read_request>(accepted(get("/readyz?for=kv")).body));
}

TEST_F(http_api_search_test, the_status_has_the_state_of_the_index) {
  cluster_status status;
  status.search = {true, true, false, revision_t{5}, revision_t{4}, 10, 20, 3, "m@1"};
  status.search.vectors_waiting = 7;
  const auto document =
      json::parse(accepted(get("/v1/cluster")).renderer.render(status).body.view()).as_object();
  EXPECT_EQ(
      document.at("search"),
      json::parse(R"({"text_on":true,"vectors_on":true,"ready":false,"indexed_revision":5,"vector_revision":4,
              "documents":10,"vectors":20,"vectors_waiting":7,"pending":3,"failed":0,"model":"m@1"})"));
}

TEST_F(http_api_search_test, the_default_syntax_applies_where_a_request_names_none) {
  EXPECT_EQ(asked(get("/v1/search?q=a")).syntax, search_syntax::plain);
  api_options options;
  options.default_syntax = search_syntax::query;
  api = http_api{options};
  EXPECT_EQ(asked(get("/v1/search?q=a")).syntax, search_syntax::query);
  EXPECT_EQ(asked(post("/v1/search", R"({"q":"a"})")).syntax, search_syntax::query);
  EXPECT_EQ(asked(get("/v1/search?q=a&syntax=plain")).syntax, search_syntax::plain);
  EXPECT_EQ(asked(post("/v1/search", R"({"q":"a","syntax":"plain"})")).syntax, search_syntax::plain);
}

TEST_F(http_api_search_test, retries_failed_embeddings) {
  const auto call = accepted(make(http_method::post, "/v1/embeddings/retry"));
  EXPECT_TRUE(std::holds_alternative<retry_embeddings>(written(call).body));
  command_result applied;
  applied.revision = revision_t{5};
  EXPECT_EQ(call.renderer.render(applied).body.view(), "{\"applied\":true,\"revision\":5}\n");
  expect_problem(refused(post("/v1/embeddings/retry", R"({"key":"a"})")), 400, "bad-body");
  expect_problem(refused(make(http_method::post, "/v1/embeddings/retry?prefix=a")), 400, "bad-parameter");
}

} // namespace
} // namespace troupe::net::http_api_search_tests
