#include "command/limits.hpp"
#include "net/embedding/endpoint_connection.hpp"
#include "tests/net/http_embedder_fixture.hpp"

#include <algorithm>

namespace troupe::net::http_embedder_tests {
namespace {

TEST_F(http_embedder_test, sends_a_request_and_reads_the_vectors) {
  service s{{gives_vectors(3)}};
  auto o = options(s);
  o.key = [] { return "secret"; };
  auto embedder = http_embedder::make(o);
  ASSERT_TRUE(embedder);
  EXPECT_EQ((*embedder)->dimension(), 3U);
  const auto made = (*embedder)->embed("\"quoted\" text");
  ASSERT_TRUE(made) << made.error().detail;
  EXPECT_EQ(made->passages, (std::vector<passage>{{0, 13}}));
  EXPECT_EQ(made->vectors, (std::vector<float>{13, 13.25F, 13.5F}));
  ASSERT_TRUE((*embedder)->embed("again"));
  const auto asked = s.requests();
  ASSERT_EQ(asked.size(), 2U);
  EXPECT_EQ(asked[0].method(), http::verb::post);
  EXPECT_EQ(asked[0].target(), "/v1/embeddings");
  EXPECT_EQ(asked[0][http::field::authorization], "Bearer secret");
  EXPECT_EQ(asked[0][http::field::content_type], "application/json");
  EXPECT_EQ(json::parse(asked[0].body()),
            json::parse(R"({"model":"some-model","input":["\"quoted\" text"]})"));
}

TEST_F(http_embedder_test, sends_a_long_text_in_passages_and_batches) {
  service s{{gives_vectors(3)}};
  std::string text;
  while (text.size() < 40 * http_embedder_passage_bytes)
    text += "Some words of a sentence that is not short. ";
  const auto made = embed(s, text);
  ASSERT_TRUE(made) << made.error().detail;
  ASSERT_GT(made->passages.size(), http_embedder_inputs_max);
  EXPECT_EQ(s.requests().size(), 2U);
  EXPECT_EQ(s.requests()[0][http::field::authorization], "");
  for (std::size_t i = 0; i < made->passages.size(); ++i) {
    const auto size = made->passages[i].end - made->passages[i].begin;
    EXPECT_LE(size, http_embedder_passage_bytes);
    // The vectors are in the order of the passages, although the service answers in another order.
    EXPECT_EQ(made->vectors[3 * i], static_cast<float>(size));
  }
}

TEST_F(http_embedder_test, sends_no_request_for_blank_text) {
  service s{{gives_vectors(3)}};
  EXPECT_EQ(embed(s, " \n").error().code, errc::invalid_argument);
  EXPECT_TRUE(s.requests().empty());
}

TEST_F(http_embedder_test, retries_with_growing_pauses) {
  service s{{says(500, "oh"), says(502, "oh"), gives_vectors(3)}};
  EXPECT_TRUE(embed(s));
  EXPECT_THAT(waits_, ::testing::ElementsAre(100, 150));
}

TEST_F(http_embedder_test, gives_up_after_the_last_attempt) {
  service s{{says(503, "busy")}};
  const auto made = embed(s);
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().code, errc::unavailable);
  EXPECT_THAT(made.error().detail, ::testing::HasSubstr("status 503, saying: busy"));
  EXPECT_EQ(s.requests().size(), 3U);
}

TEST_F(http_embedder_test, an_empty_response_is_not_quoted) {
  service s{{says(503, "")}};
  EXPECT_THAT(embed(s).error().detail, ::testing::EndsWith("status 503"));
}

TEST_F(http_embedder_test, a_silent_service_is_unavailable) {
  service s{{hangs()}};
  auto o = options(s);
  o.timeout = std::chrono::milliseconds{100};
  o.tries = 2;
  auto embedder = http_embedder::make(o);
  ASSERT_TRUE(embedder);
  EXPECT_EQ((*embedder)->embed("hello").error().code, errc::unavailable);
  EXPECT_EQ(waits_.size(), 1U);
}

TEST_F(http_embedder_test, an_absent_service_is_unavailable) {
  http_embedder_options o;
  {
    service s{{gives_vectors(3)}};
    o = options(s);
  }
  auto embedder = http_embedder::make(o);
  ASSERT_TRUE(embedder);
  EXPECT_EQ((*embedder)->embed("hello").error().code, errc::unavailable);
  EXPECT_EQ(waits_.size(), 2U);
}

TEST_F(http_embedder_test, distinguishes_a_refused_text_from_a_refused_client) {
  for (const unsigned status : {400, 413, 422}) {
    service s{{says(status, "no"), gives_vectors(3)}};
    EXPECT_EQ(embed(s).error().code, errc::io_error) << status;
    EXPECT_EQ(s.requests().size(), 2U) << "the text and a probe";
  }
  for (const unsigned status : {401, 403, 404, 302}) {
    service s{{says(status, "no")}};
    EXPECT_EQ(embed(s).error().code, errc::unavailable) << status;
    EXPECT_EQ(s.requests().size(), 1U);
  }
}

TEST_F(http_embedder_test, refuses_invalid_responses) {
  for (const char* body : {"",
                           "garbage",
                           "[]",
                           "{}",
                           R"({"data":{}})",
                           R"({"data":[]})",
                           R"({"data":[1]})",
                           R"({"data":[{"index":0}]})",
                           R"({"data":[{"index":1,"embedding":[1,2,3]}]})",
                           R"({"data":[{"index":-1,"embedding":[1,2,3]}]})",
                           R"({"data":[{"index":"0","embedding":[1,2,3]}]})",
                           R"({"data":[{"embedding":[1,2]}]})",
                           R"({"data":[{"embedding":[1,2,3,4]}]})",
                           R"({"data":[{"embedding":[1,2,"3"]}]})",
                           R"({"data":[{"embedding":[1,2,null]}]})",
                           R"({"data":[{"embedding":[1,2,1e39]}]})",
                           R"({"data":[{"embedding":[1,2,1e400]}]})",
                           R"({"data":[{"embedding":[1,2,NaN]}]})",
                           R"({"data":[{"embedding":"AACAPwAAgD8="}]})",
                           R"({"data":[{"embedding":[1,2,3]},{"embedding":[1,2,3]}]})",
                           "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]"}) {
    service s{{says(200, body)}};
    const auto made = embed(s);
    ASSERT_FALSE(made) << body;
    EXPECT_EQ(made.error().code, errc::unavailable) << body;
    EXPECT_EQ(s.requests().size(), 1U) << body;
  }
}

TEST_F(http_embedder_test, an_error_names_both_dimensions) {
  service s{{gives_vectors(4)}};
  EXPECT_THAT(embed(s).error().detail, ::testing::HasSubstr("has dimension 4, configured is 3"));
}

TEST_F(http_embedder_test, stops_reading_a_response_that_is_too_large) {
  service s{{says(200, std::string(4 * 1024 * 1024, ' '))}};
  const auto made = embed(s);
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().code, errc::unavailable);
  EXPECT_THAT(made.error().detail, ::testing::HasSubstr("bytes"));
}

TEST_F(http_embedder_test, refuses_invalid_options) {
  service s{{gives_vectors(3)}};
  const auto refused = [&](auto change) {
    auto o = options(s);
    change(o);
    const auto made = http_embedder::make(o);
    return !made && made.error().code == errc::invalid_argument;
  };
  EXPECT_TRUE(refused([](auto& o) { o.url = "ftp://example.com"; }));
  EXPECT_TRUE(refused([](auto& o) { o.url = "file:///etc/passwd"; }));
  EXPECT_TRUE(refused([](auto& o) { o.url = "http://a\r\nb"; }));
  EXPECT_TRUE(refused([](auto& o) { o.model = ""; }));
  EXPECT_TRUE(refused([](auto& o) { o.dimension = 0; }));
  EXPECT_TRUE(refused([](auto& o) { o.dimension = http_embedder_dimension_max + 1; }));
  EXPECT_TRUE(refused([](auto& o) { o.key = [] { return "a\r\nX-Other: b"; }; }));
  EXPECT_TRUE(refused([](auto& o) { o.key_header = "a: b"; }));
  EXPECT_TRUE(refused([](auto& o) { o.inputs_max = 0; }));
  EXPECT_TRUE(refused([](auto& o) { o.tries = 0; }));
  EXPECT_TRUE(refused([](auto& o) { o.timeout = std::chrono::milliseconds{0}; }));
}

TEST(embeddings_url, takes_the_addresses_that_providers_document) {
  for (const std::string query : {"", "?api-version=2024-02-01&path=/v1/"}) {
    for (const std::string end : {"", "/", "/v1", "/v1/", "/v1/embeddings", "/v1/embeddings/"})
      for (const std::string base : {"https://h:1", "https://h/proxy", "http://embeddings", "http://v1"})
        EXPECT_EQ(embeddings_url(base + end + query), base + "/v1/embeddings" + query);
    EXPECT_EQ(embeddings_url("https://h/deployments/d/embeddings" + query),
              "https://h/deployments/d/embeddings" + query);
  }
}

TEST_F(http_embedder_test, an_error_is_one_line_without_secrets) {
  service s{{says(401, "wrong key\r\nsecret\xff" + std::string(1'000, 'x'))}};
  auto o = options(s);
  o.url += "?key=hidden";
  o.key = [] { return "secret"; };
  const auto why = (*http_embedder::make(o))->embed("a").error().detail;
  EXPECT_THAT(why,
              ::testing::StartsWith(s.url() + "/v1/embeddings?***: status 401, saying: wrong key  *** x"));
  EXPECT_LT(why.size(), 300U);
}

} // namespace
} // namespace troupe::net::http_embedder_tests
