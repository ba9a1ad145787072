// Passages, lists of keys, the forms of vectors, and the models of collections.

#include "tests/command/command_samples.hpp"
#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::http_api_retrieval_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;
using ::testing::Not;

class http_api_retrieval_test : public http_api_test {
protected:
  search_request asked(http_request request) {
    return std::get<search_request>(accepted(std::move(request)).body);
  }
  std::string shown(http_request request, const answer_body& result) {
    return std::string{accepted(std::move(request)).renderer.render(result).body.view()};
  }
  void expect_refusal(http_request request, const char* cause) {
    const auto response = refused(std::move(request));
    EXPECT_EQ(response.status, 400U);
    EXPECT_THAT(std::string{response.body.view()}, HasSubstr(cause));
  }
};

/// The two JSON forms of samples::some_vectors().
constexpr auto as_lists = R"("vector":[1,-2,0.5],"further_vectors":[[0,3,4]])";
constexpr auto as_base64 =
    R"("vector":{"base64":"AACAPwAAAMAAAAA/"},"further_vectors":[{"base64":"AAAAAAAAQEAAAIBA"}])";

TEST_F(http_api_retrieval_test, retrieval_parameters_are_read_from_query_strings_and_bodies) {
  search_request expected;
  expected.mode = search_mode::semantic;
  expected.like = "\xff";
  expected.keys = std::vector<std::string>{" a", "\xff"};
  expected.passages = 2;
  expected.ef = 50;
  expected.include_vectors = true;
  EXPECT_EQ(asked(get("/v1/search?like=%FF&keys=+a,%FF&passages=2&ef=50&include_vectors=true")), expected);
  const std::string body = R"({"like":{"base64":"/w=="},"keys":[" a",{"base64":"/w=="}],"passages":2,"ef":50,
    "include_vectors":true})";
  EXPECT_EQ(asked(post("/v1/search", body)), expected);
  EXPECT_EQ(asked(post("/v1/searches", R"({"searches":[{"q":"a"},)" + body + "]}")).further.at(0), expected);
  EXPECT_EQ(asked(get("/v1/search?mode=hybrid&like=a&q=b")).mode, search_mode::hybrid);
  EXPECT_TRUE(asked(get("/v1/search?q=a&keys=")).keys.value().empty());
  EXPECT_TRUE(asked(post("/v1/search", R"({"q":"a","keys":[]})")).keys.value().empty());
  for (const std::string keys : {"null", "\"a\"", "[1]"})
    expect_refusal(post("/v1/search", R"({"q":"a","keys":)" + keys + "}"), "keys: must be an array of keys");
}

TEST_F(http_api_retrieval_test, hits_have_passages_and_vectors_on_request) {
  const auto all = shown(get("/v1/search?like=a&passages=2&include_vectors=true"), samples::some_retrieved());
  EXPECT_THAT(all, HasSubstr(R"("passages":[{"number":1,"field":"title","text":"door","begin":6,"end":10,)"
                             R"("score":0.5},{"number":0,"field":null,)"));
  EXPECT_THAT(all, HasSubstr(as_lists));
  EXPECT_THAT(all, HasSubstr(R"("passages":[],"vector":null)"));
  for (const auto* member : {"passages", "\"vector\"", "text_fallback"}) {
    EXPECT_THAT(shown(get("/v1/search?like=a"), samples::some_found()), Not(HasSubstr(member)));
    EXPECT_THAT(shown(get("/v1/search?cursor=c"), samples::some_retrieved()), HasSubstr(member));
  }
}

TEST_F(http_api_retrieval_test, vectors_come_as_base64_on_request) {
  auto read = found({item("a", "x")});
  read.vectors.emplace_back().vectors = encode_vectors(samples::some_vectors());
  for (const std::string target : {"/v1/kv/a?", "/v1/kv?", "/v1/kv?contains=a&"}) {
    EXPECT_THAT(shown(get(target + "vectors=true&vector_format=base64"), read), HasSubstr(as_base64));
    EXPECT_THAT(shown(get(target + "vectors=true&vector_format=list"), read), HasSubstr(as_lists));
    expect_refusal(get(target + "vectors=true&vector_format=hex"), "list or base64");
    expect_refusal(get(target + "vector_format=base64"), "needs vectors=true");
  }
  for (const std::string rest : {"q=a&include_vectors=true", "cursor=c"})
    EXPECT_THAT(shown(get("/v1/search?vector_format=base64&" + rest), samples::some_retrieved()),
                HasSubstr(as_base64));
  expect_refusal(get("/v1/search?q=a&vector_format=base64"), "needs include_vectors");
}

TEST_F(http_api_retrieval_test, puts_and_patches_take_further_vectors) {
  std::string most = R"("vector":[1],"further_vectors":[[1])";
  for (std::size_t i = 2; i < limits::passages_max; ++i)
    most += ",[1]";
  for (const std::string name : {"put", "patch"}) {
    const auto head = R"({"success":[{")" + name + R"(":{"key":"a","value":{},)";
    const auto with = [&](const std::string& members) {
      return post("/v1/txn", (head + members).append("}}]}"));
    };
    for (const auto* members : {as_lists, as_base64})
      EXPECT_EQ(
          std::get<put_embedding_operation>(transaction_of(accepted(with(members))).success.at(1)).vectors,
          encode_vectors({std::vector<passage>(2), samples::some_vectors().vectors}));
    accepted(with(most + "]"));
    expect_refusal(with(most + ",[1]]"), "up to 2047");
    expect_refusal(with(R"("further_vectors":[[1]])"), "needs the first vector");
    expect_refusal(with(R"("vector":"keep","further_vectors":[[1]])"), "vector");
    expect_refusal(with(R"("vector":[1],"further_vectors":[[1,2]])"), "same length");
    expect_refusal(with(R"("vector":[1],"further_vectors":[1])"), "not an array");
  }
}

TEST_F(http_api_retrieval_test, a_collection_names_keeps_or_resets_its_model) {
  const auto with = [](const char* body) { return put("/v1/collections/c", body, "application/json"); };
  const auto change = [&](http_request request) {
    return std::get<collection_change>(written(accepted(std::move(request))).body);
  };
  const auto model = [&](const char* body) { return change(with(body)).settings.value().model; };
  EXPECT_EQ(model("{}"), std::nullopt);
  EXPECT_EQ(model(R"({"model":null})"), embedding_model{});
  EXPECT_EQ(model(R"({"model":"m","client_vectors":null})"), named_model("m"));
  EXPECT_EQ(model(R"({"model":null,"client_vectors":{"dimension":2}})"), client_vectors(2));
  EXPECT_EQ(model(R"({"client_vectors":{"dimension":2,"metric":"l2"}})"),
            client_vectors(2, vector_metric::l2));
  expect_refusal(with(R"({"model":"m","client_vectors":{"dimension":2}})"), "either");
  expect_refusal(with(R"({"model":""})"), "name of a table");
  expect_refusal(with(R"({"client_vectors":{}})"), "dimension");
  expect_refusal(with(R"({"client_vectors":{"dimension":4294967298}})"), "1 to 4096");
  expect_refusal(with(R"({"client_vectors":{"dimension":2,"metric":"dot"}})"), "inner_product");
  EXPECT_FALSE(change(with("{}")).drop_vectors);
  EXPECT_TRUE(change(make(http_method::del, "/v1/collections/c?drop_vectors=true")).drop_vectors);
}

} // namespace
} // namespace troupe::net::http_api_retrieval_tests
