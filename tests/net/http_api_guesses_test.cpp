// Requests in the style of other systems are refused with an error that shows the right form.

#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::test::guesses_tests {
namespace {

using testing::HasSubstr;

class http_guesses_test : public http_api_test {
protected:
  std::string detail_of(http_request request, unsigned status) {
    const auto response = refused(std::move(request));
    EXPECT_EQ(response.status, status);
    return std::string{boost::json::parse(response.body.view()).at("detail").as_string()};
  }
};

TEST_F(http_guesses_test, an_unknown_parameter_gets_a_suggestion_of_the_right_name) {
  EXPECT_THAT(detail_of(post("/v1/search", R"({"query":"a"})"), 400), HasSubstr(R"(mean "q"?)"));
  EXPECT_THAT(detail_of(get("/v1/search?q=a&hitsPerPage=5"), 400), HasSubstr(R"(mean "limit"?)"));
  EXPECT_THAT(detail_of(get("/v1/kv?keysOnly=true"), 400), HasSubstr(R"(mean "keys_only"?)"));
  EXPECT_THAT(detail_of(put("/v1/kv/a?ex=60", "v"), 400), HasSubstr(R"("ttl"? It has a unit)"));
}

TEST_F(http_guesses_test, one_error_names_every_unknown_name) {
  EXPECT_THAT(detail_of(put("/v1/kv/a?ex=60&previous=true&nx=1", "v"), 400),
              testing::ContainsRegex(R"("ttl".*"nx" is unknown too.*If-None-Match)"));
  EXPECT_THAT(detail_of(post("/v1/search", R"({"query":"a","size":1})"), 400), HasSubstr(R"(mean "limit"?)"));
}

TEST_F(http_guesses_test, without_a_fitting_guess_the_allowed_names_are_listed) {
  EXPECT_THAT(detail_of(post("/v1/bulk", R"({"query":1})"), 400),
              HasSubstr(R"(allowed are "items", "delete")"));
  EXPECT_THAT(detail_of(post("/v1/bulk", "[]"), 400), HasSubstr(R"({"items": [)"));
  EXPECT_THAT(detail_of(post("/v1/txn", "[]"), 400), HasSubstr(R"("compare", "success")"));
  EXPECT_THAT(detail_of(get("/v1/cluster?pretty=1"), 400), HasSubstr("none is allowed"));
}

TEST_F(http_guesses_test, an_unknown_route_gets_a_suggestion_of_the_right_one) {
  EXPECT_THAT(detail_of(post("/v1/collections", "{}"), 405), HasSubstr("PUT /v1/collections/NAME"));
  EXPECT_THAT(detail_of(get("/v1/collections/films/search"), 404), HasSubstr("/v1/search?collection=NAME"));
  EXPECT_THAT(detail_of(post("/indexes/films/documents", "[]"), 404), HasSubstr("POST /v1/import"));
  EXPECT_THAT(detail_of(post("/v1/leases/7/keepalive", ""), 404), HasSubstr("POST /v1/leases/renew"));
  EXPECT_THAT(detail_of(post("/v1/kv/visits/incr", ""), 405), HasSubstr("POST /v1/incr"));
  EXPECT_THAT(detail_of(get("/other"), 404), HasSubstr("/v1/bulk, /v1/cluster"));
}

TEST_F(http_guesses_test, a_role_warns_of_a_prefix_that_looks_like_a_list_or_a_pattern) {
  const auto answer_to = [this](std::string body) {
    const auto call = accepted(put("/v1/roles/r", std::move(body), "application/json"));
    return std::string{call.renderer.render(command_result{}).body.view()};
  };
  EXPECT_EQ(answer_to(R"({"read":["a/","b/"]})"), "{\"applied\":true}\n");
  EXPECT_THAT(answer_to(R"({"read":["a/,b/"]})"), HasSubstr("one literal prefix"));
  EXPECT_THAT(answer_to(R"({"write":["jobs/*"]})"), HasSubstr("* is no wildcard"));
}

} // namespace
} // namespace troupe::net::test::guesses_tests
