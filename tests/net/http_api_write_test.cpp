// Writes: the commands that they become, and the responses to their results.

#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::http_api_write_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;

TEST_F(http_api_test, chooses_the_media_type_of_a_value) {
  struct {
    std::optional<std::string> content_type;
    std::string body;
    media_type expected;
  } cases[] = {
      {{}, "", media_type::text},
      {{}, "h\xc3\xa4llo\r\n\tworld\n", media_type::text},
      {{}, "\xff", media_type::bytes},
      {{}, std::string("1\0", 2), media_type::bytes},
      {{}, "\x1b[1m", media_type::bytes},
      {{}, "a\x7f", media_type::bytes},
      {"application/octet-stream", "hello", media_type::bytes},
      {"text/plain", "h\xc3\xa4llo", media_type::text},
      {"TEXT/Markdown ; Charset=UTF-8", "# x", media_type::text},
      {"text/plain", "", media_type::text},
      {"application/json", " {\"a\": 1e400, \"a\": 123456789012345678901234567890} ", media_type::json},
      {"application/JSON; charset=utf-8", "null", media_type::json},
      {"application/x-www-form-urlencoded", "hello", media_type::text},
      {"application/x-www-form-urlencoded", "\xff\xfe", media_type::bytes},
      {"image/png", "\x89PNG", media_type::bytes},
  };
  for (auto& one : cases) {
    SCOPED_TRACE(one.content_type.value_or("none") + ": " + one.body);
    const auto write = transaction_of(accepted(put("/v1/kv/user%2F1", one.body, one.content_type)));
    ASSERT_EQ(write.success.size(), 1u);
    const auto& stored = std::get<put_operation>(write.success[0]);
    EXPECT_EQ(stored.key, "user/1");
    EXPECT_EQ(stored.value.view(), one.body);
    EXPECT_EQ(stored.type, one.expected);
    EXPECT_TRUE(write.compares.empty());
  }
}

TEST_F(http_api_test, accepts_any_bytes_as_a_key) {
  const auto call = accepted(put("/v1/kv/%00%FF+a", "x"));
  EXPECT_EQ(std::get<put_operation>(transaction_of(call).success[0]).key, std::string("\0\xff+a", 4));
  command_result result;
  result.succeeded = true;
  result.revision = revision_t{4};
  result.results = {put_result{true}};
  EXPECT_EQ(call.renderer.render(result).body.view(),
            "{\"key\":{\"base64\":\"AP8rYQ==\"},\"revision\":4,\"created\":true}\n");
}

TEST_F(http_api_test, turns_conditions_into_compares) {
  struct {
    std::optional<std::string> if_match, if_none_match;
    std::vector<compare> expected;
  } cases[] = {
      {"\"42\"", {}, {{"k", compare_target::mod_revision, compare_op::equal, {}, 42}}},
      {"*", {}, {{"k", compare_target::exists, compare_op::equal, {}, 1}}},
      {{}, "*", {{"k", compare_target::exists, compare_op::equal, {}, 0}}},
      {{}, "\"42\"", {{"k", compare_target::mod_revision, compare_op::not_equal, {}, 42}}},
      {"W/\"42\"", {}, {{"k", compare_target::mod_revision, compare_op::equal, {}, 42}}},
      {"\"42-gzip\"", {}, {{"k", compare_target::mod_revision, compare_op::equal, {}, 42}}},
      {"\"42-json\"", {}, {{"k", compare_target::mod_revision, compare_op::equal, {}, 42}}},
      {{},
       "\"1\",W/\"2\" , ",
       {{"k", compare_target::mod_revision, compare_op::not_equal, {}, 1},
        {"k", compare_target::mod_revision, compare_op::not_equal, {}, 2}}},
      {"*",
       "\"3\"",
       {{"k", compare_target::exists, compare_op::equal, {}, 1},
        {"k", compare_target::mod_revision, compare_op::not_equal, {}, 3}}},
  };
  for (auto& one : cases) {
    for (auto method : {http_method::put, http_method::del}) {
      auto request = make(method, "/v1/kv/k", method == http_method::put ? "v" : "");
      request.if_match = one.if_match;
      request.if_none_match = one.if_none_match;
      const auto call = accepted(request);
      EXPECT_EQ(transaction_of(call).compares, one.expected);
      command_result failed;
      failed.revision = revision_t{8};
      const auto response = call.renderer.render(failed);
      expect_problem(response, 412, "precondition-failed");
      EXPECT_THAT(response.headers, HasSubstr("Troupe-Revision: 8\r\n"));
    }
  }
}

TEST_F(http_api_test, a_write_may_name_several_revisions_of_which_one_must_match) {
  auto request = put("/v1/kv/k", "v");
  request.if_match = "\"1\", W/\"2\", \"3\"";
  request.if_none_match = "\"3\"";
  const auto call = accepted(request);
  const auto write = transaction_of(call);
  EXPECT_EQ(write.compares,
            (std::vector<compare>{{"k", compare_target::mod_revision, compare_op::not_equal, {}, 1},
                                  {"k", compare_target::mod_revision, compare_op::not_equal, {}, 2}}));
  EXPECT_TRUE(write.success.empty()) << "the value has neither revision";
  ASSERT_EQ(write.failure.size(), 1u);
  EXPECT_EQ(std::get<put_operation>(write.failure[0]).value.view(), "v");
  command_result result;
  result.succeeded = true;
  expect_problem(call.renderer.render(result), 412, "precondition-failed");
  result.succeeded = false;
  result.results = {put_result{false}};
  EXPECT_EQ(call.renderer.render(result).status, 200u);
}

TEST_F(http_api_test, renders_puts_and_deletes) {
  command_result result;
  result.succeeded = true;
  result.revision = revision_t{5};
  result.results = {put_result{true}};
  const auto created = accepted(put("/v1/kv/k", "v")).renderer.render(result);
  EXPECT_EQ(created.status, 201u);
  EXPECT_EQ(created.body.view(), "{\"key\":\"k\",\"revision\":5,\"created\":true}\n");
  EXPECT_EQ(created.headers, "Troupe-Revision: 5\r\nETag: \"5\"\r\n");
  result.results = {put_result{false}};
  EXPECT_EQ(accepted(put("/v1/kv/k", "v")).renderer.render(result).status, 200u);
  result.results = {delete_result{true}};
  result.replayed = true;
  const auto deleted = accepted(make(http_method::del, "/v1/kv/k")).renderer.render(result);
  EXPECT_EQ(deleted.status, 200u);
  EXPECT_EQ(deleted.body.view(), "{\"key\":\"k\",\"deleted\":true,\"revision\":5}\n");
  EXPECT_THAT(deleted.headers, HasSubstr("Idempotent-Replayed: true\r\n"));
}

TEST_F(http_api_test, stamps_requests_with_an_idempotency_key) {
  auto request = put("/v1/kv/k", "{}");
  request.idempotency_key = std::string(255, 'x');
  const auto call = accepted(request);
  const auto stamp = written(call).idempotency.value();
  EXPECT_EQ(stamp.key, *request.idempotency_key);
  EXPECT_EQ(written(accepted(request)).idempotency.value(), stamp);

  // Requests that differ in any of these parts have different fingerprints.
  std::vector<http_request> others(6, request);
  others[0].body = "w";
  others[1].target = "/v1/kv/k2";
  others[2].if_match = "*";
  others[3].if_none_match = "*";
  others[4].content_type = "text/plain";
  others[5].method = http_method::del;
  for (auto& other : others)
    EXPECT_NE(written(accepted(other)).idempotency.value(), stamp);
}

// A client that repeats a write may reach the first node directly and the next one through a proxy.
TEST_F(http_api_test, a_write_is_the_same_however_its_address_is_spelled) {
  const auto stamp_of = [&](std::string target) {
    auto request = put(std::move(target), "v");
    request.idempotency_key = "once";
    return written(accepted(request)).idempotency.value();
  };
  const auto stamp = stamp_of("/v1/kv/a%2Fb%7C?embed=sync");
  for (std::string same :
       {"/v1/kv?key=a%2Fb%7C&embed=sync", "/v1/kv?embed=sync&key=a/b|", "/v1/kv/a/b|?embed=sync",
        "/v1/kv/%61%2fb|?embed=sync", "http://node:8000/v1/kv/a%2Fb%7C?embed=sync"})
    EXPECT_EQ(stamp_of(same), stamp) << same;
  for (std::string other : {"/v1/kv/a%2Fb%7C", "/v1/kv/a%2Fb%7C%3Fembed%3Dsync", "/v1/kv?key=a&embed=sync"})
    EXPECT_NE(stamp_of(other), stamp) << other;
}

TEST_F(http_api_test, bulk_stores_values_unchanged) {
  const auto call = accepted(post("/v1/bulk", R"({"items":[
    {"key":"text","value":"h\u00e4\n"},
    {"key":"bytes","value":{"base64":"AP8="}},
    {"key":"number","value":123456789012345678901234567890.10},
    {"key":"big","value":1E+400},
    {"key":"object","value": {"base64" : "AP8=","x":[1, {"value":true}, null, "a\"}b", {}, []]} },
    {"key":"twice","value":{"a":1, "a":"\u00e4"}},
    {"key":"exact","value":{"base64":"WyAxIF0="},"media_type":"application/json"},
    {"key":"null","value":null}],
    "delete":["gone","\u0000"]})"));
  const auto write = transaction_of(call);
  const auto expect_put = [&](std::size_t i, std::string_view key, std::string_view value, media_type type) {
    const auto& stored = std::get<put_operation>(write.success.at(i));
    EXPECT_EQ(stored.key, key);
    EXPECT_EQ(stored.value.view(), value);
    EXPECT_EQ(stored.type, type);
  };
  ASSERT_EQ(write.success.size(), 10u);
  expect_put(0, "text", "h\xc3\xa4\n", media_type::text);
  expect_put(1, "bytes", {"\0\xff", 2}, media_type::bytes);
  expect_put(2, "number", "123456789012345678901234567890.10", media_type::json);
  expect_put(3, "big", "1E+400", media_type::json);
  expect_put(4, "object", R"({"base64" : "AP8=","x":[1, {"value":true}, null, "a\"}b", {}, []]})",
             media_type::json);
  expect_put(5, "twice", R"({"a":1, "a":"\u00e4"})", media_type::json);
  expect_put(6, "exact", "[ 1 ]", media_type::json);
  expect_put(7, "null", "null", media_type::json);
  EXPECT_EQ(std::get<delete_operation>(write.success[8]).key, "gone");
  EXPECT_EQ(std::get<delete_operation>(write.success[9]).key, std::string(1, '\0'));
  command_result result;
  result.succeeded = true;
  result.revision = revision_t{6};
  EXPECT_EQ(call.renderer.render(result).body.view(), "{\"revision\":6,\"count\":10}\n");
}

TEST_F(http_api_test, takes_keys_in_bodies_as_answers_show_them) {
  const std::string key{"a\xff"};
  const auto bulk = transaction_of(accepted(
      post("/v1/bulk", R"({"items":[{"key":{"base64":"Yf8="},"value":"x"}],"delete":[{"base64":"Yf8="}]})")));
  EXPECT_EQ(bulk.success,
            (std::vector<operation>{put_operation{key, blob{"x"}, media_type::text}, delete_operation{key}}));
  const auto txn = transaction_of(accepted(
      post("/v1/txn", R"({"compare":[{"key":{"base64":"Yf8="},"target":"exists","op":"==","value":true}],
                          "success":[{"get":{"key":{"base64":"Yf8="}}}]})")));
  EXPECT_EQ(txn.compares.at(0).key, key);
  EXPECT_EQ(txn.success, (std::vector<operation>{get_operation{key}}));
  for (auto wrong :
       {R"({"base64":"?"})", R"({"base64":""})", R"({"base64":1})", R"({"base64":"YQ==","x":1})"})
    expect_problem(refused(post("/v1/bulk", R"({"delete":[)" + std::string{wrong} + "]}")), 400, "bad-body");
}

TEST_F(http_api_test, translates_and_renders_transactions) {
  const auto call = accepted(post("/v1/txn", R"({
    "compare":[{"key":"a","target":"value","op":"==","value":"x"},
               {"key":"b","target":"mod_revision","op":"<","value":18446744073709551615},
               {"prefix":"p/","target":"version","op":"<","value":2},
               {"key":"c","target":"exists","op":"!=","value":true}],
    "success":[{"put":{"key":"a","value":[1]}},{"get":{"key":"a"}},{"get":{"key":"z"}},
               {"delete":{"key":"b"}}],
    "failure":[{"get":{"key":"a"}}]})"));
  const auto write = transaction_of(call);
  EXPECT_EQ(write.compares,
            (std::vector<compare>{{"a", compare_target::value, compare_op::equal, blob{"x"}, 0},
                                  {"b", compare_target::mod_revision, compare_op::less, {}, UINT64_MAX},
                                  {"p/", compare_target::version, compare_op::less, {}, 2, "p0"},
                                  {"c", compare_target::exists, compare_op::not_equal, {}, 1}}));
  EXPECT_EQ(write.success,
            (std::vector<operation>{put_operation{"a", blob{"[1]"}, media_type::json}, get_operation{"a"},
                                    get_operation{"z"}, delete_operation{"b"}}));
  EXPECT_EQ(write.failure, (std::vector<operation>{get_operation{"a"}}));

  command_result result;
  result.succeeded = true;
  result.revision = revision_t{12};
  result.results = {put_result{true}, get_result{item("a", "[1]", media_type::json)}, get_result{},
                    delete_result{false}};
  EXPECT_EQ(call.renderer.render(result).body.view(),
            "{\"succeeded\":true,\"revision\":12,\"results\":[{\"put\":{\"created\":true}},{\"get\":{\"key\":"
            "\"a\",\"value\":"
            "[1],\"media_type\":\"application/"
            "json\",\"create_revision\":3,\"mod_revision\":7,\"version\":2}},{\"get\":null},"
            "{\"delete\":{\"deleted\":false}}]}\n");
  result.truncated = true;
  EXPECT_EQ(call.renderer.render(result).body.view(),
            "{\"succeeded\":true,\"revision\":12,\"results\":[],\"truncated\":true}\n");
}

TEST_F(http_api_test, a_json_value_is_the_same_in_a_put_a_transaction_and_a_compare) {
  const std::string value = "{\"name\": \"Ada\",\n \"born\":\t1815 }";
  const auto put_alone = transaction_of(accepted(put("/v1/kv/k", value, "application/json")));
  const auto write = transaction_of(
      accepted(post("/v1/txn", R"({"compare":[{"key":"k","target":"value","op":"==","value": )" + value +
                                   R"( }],"success":[{"put":{"value":)" + value + R"(,"key":"k"}}]})")));
  EXPECT_EQ(write.success, put_alone.success);
  EXPECT_EQ(write.compares.at(0).value.view(), value);
}

TEST_F(http_api_test, translates_and_renders_increments) {
  const auto call = accepted(post("/v1/incr", R"({"key":"visits","by":-9223372036854775808})"));
  EXPECT_EQ(transaction_of(call).success, (std::vector<operation>{increment_operation{"visits", INT64_MIN}}));
  command_result result;
  result.revision = revision_t{5};
  result.results = {increment_result{-3}};
  EXPECT_EQ(call.renderer.render(result).body.view(), "{\"key\":\"visits\",\"value\":-3,\"revision\":5}\n");
  for (auto& [code, slug] : {std::pair{outcome::not_a_number, "not-a-number"},
                             std::pair{outcome::counter_overflow, "counter-overflow"}}) {
    result.code = code;
    expect_problem(call.renderer.render(result), 409, slug);
  }
  const auto txn = accepted(post("/v1/txn", R"({"success":[{"incr":{"key":"a"}}]})"));
  EXPECT_EQ(transaction_of(txn).success, (std::vector<operation>{increment_operation{"a", 1}}));
  result.code = outcome::applied;
  EXPECT_THAT(std::string{txn.renderer.render(result).body.view()}, HasSubstr("[{\"incr\":{\"value\":-3}}]"));
  for (const char* bad : {"{}", R"({"key":"a","by":1.5})", R"({"key":"a","by":"1"})", R"({"key":"","by":1})",
                          R"({"key":"a","by":9223372036854775808})", R"({"key":"a","to":1})", "[]"})
    expect_problem(refused(post("/v1/incr", bad)), 400, "bad-body");
}

TEST_F(http_api_test, translates_and_renders_deletions_of_ranges) {
  const auto range_of = [&](const http_request& request) {
    const auto write = transaction_of(accepted(request));
    EXPECT_EQ(write.success.size(), 1u);
    return std::get<delete_range_operation>(write.success.at(0));
  };
  const auto del = [](std::string query) { return make(http_method::del, "/v1/kv?" + query); };
  using op = delete_range_operation;
  EXPECT_EQ(range_of(del("prefix=user%2F")), (op{"user/", "user0"}));
  EXPECT_EQ(range_of(del("start=a&end=b")), (op{"a", "b"}));
  EXPECT_EQ(range_of(del("prefix=a&end=ab")), (op{"a", "ab"}));
  EXPECT_EQ(range_of(del("all=true")), (op{"", ""}));
  EXPECT_EQ(range_of(del("all=true&prefix=")), (op{"", ""}));
  const auto in_txn = [](std::string range) {
    return post("/v1/txn", R"({"success":[{"delete_range":)" + range + "}]}");
  };
  EXPECT_EQ(range_of(in_txn(R"({"prefix":{"base64":"Yf8="}})")), (op{"a\xff", "b"}));
  EXPECT_EQ(range_of(in_txn(R"({"start":"a","all":false})")), (op{"a", ""}));
  EXPECT_EQ(range_of(in_txn(R"({"all":true})")), (op{"", ""}));

  command_result result;
  result.succeeded = true;
  result.revision = revision_t{5};
  result.results = {delete_range_result{3}};
  const auto call = accepted(del("prefix=a"));
  const auto response = call.renderer.render(result);
  EXPECT_EQ(response.body.view(), "{\"deleted\":3,\"revision\":5}\n");
  EXPECT_THAT(response.headers, HasSubstr("Troupe-Revision: 5\r\n"));
  EXPECT_THAT(std::string{accepted(in_txn(R"({"end":"b"})")).renderer.render(result).body.view()},
              HasSubstr(R"([{"delete_range":{"deleted":3}}])"));
  result.code = outcome::range_too_large;
  expect_problem(call.renderer.render(result), 413, "too-large");
}

TEST_F(http_api_test, deletes_no_more_than_was_meant) {
  for (const char* query : {"", "?prefix=", "?start=", "?end=", "?start=a&end=", "?all=false", "?all=yes",
                            "?start=b&end=a", "?prefix=a&limit=1", "?key=a&key=b"})
    expect_problem(refused(make(http_method::del, "/v1/kv" + std::string{query})), 400, "bad-parameter");
  for (const char* range : {"{}", R"({"prefix":""})", R"({"start":"a","end":""})", R"({"all":false})",
                            R"({"all":1})", R"({"prefix":1})", R"({"key":"a"})", R"("a")"})
    expect_problem(refused(post("/v1/txn", R"({"success":[{"delete_range":)" + std::string{range} + "}]}")),
                   400, "bad-body");
  auto conditional = make(http_method::del, "/v1/kv?prefix=a");
  conditional.if_match = "\"4\"";
  expect_problem(refused(conditional), 400, "bad-header");
}

TEST_F(http_api_test, bounds_the_answer_of_a_transaction) {
  command_result result;
  const std::string large(5 * 1024 * 1024, 'v');
  for (int i = 0; i < 7; ++i)
    result.results.emplace_back(get_result{item("k", large)});
  const auto response = accepted(post("/v1/txn", "{}")).renderer.render(result);
  EXPECT_EQ(response.status, 200u);
  EXPECT_THAT(std::string{response.body.view()}, HasSubstr("\"truncated\":true"));
}

} // namespace
} // namespace troupe::net::http_api_write_tests
