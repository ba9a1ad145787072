// Keys that end: how requests say it, what answers show of it, and leases.

#include "command/limits.hpp"
#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::http_api_ends_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;
using ::testing::Not;

std::string text_of(const http_response& response) {
  return std::string{response.body.view()};
}

command_result applied(std::vector<operation_result> results) {
  command_result result;
  result.succeeded = true;
  result.revision = revision_t{5};
  result.results = std::move(results);
  return result;
}

query_result leases(std::vector<lease_status> found) {
  query_result result;
  result.revision = revision_t{9};
  result.leases = std::move(found);
  return result;
}

TEST_F(http_api_test, a_put_says_when_its_key_ends) {
  struct {
    std::string query;
    key_end expected;
    std::string shown;
  } cases[] = {
      {"", {}, ""},
      {"?ttl=1ms", key_end::after(1), ",\"ttl_ms\":1"},
      {"?ttl=30s", key_end::after(30'000), ",\"ttl_ms\":30000"},
      {"?ttl=3650d", key_end::after(limits::ttl_ms_max), ",\"ttl_ms\":315360000000"},
      {"?ttl=keep", key_end::kept(), ""},
      {"?lease=7", key_end::with(lease_id{7}), ",\"lease\":7"},
      {"?lease=9223372036854775807&embed=sync", key_end::with(lease_id{limits::lease_id_max}),
       ",\"lease\":9223372036854775807"},
  };
  for (auto& one : cases) {
    SCOPED_TRACE(one.query);
    const auto call = accepted(put("/v1/kv/k" + one.query, "v"));
    const auto write = transaction_of(call);
    EXPECT_EQ(write.success,
              (std::vector<operation>{put_operation{"k", blob{"v"}, media_type::text, one.expected}}));
    const auto response = call.renderer.render(applied({put_result{true}}));
    EXPECT_EQ(response.status, 201u);
    EXPECT_EQ(text_of(response), "{\"key\":\"k\",\"revision\":5,\"created\":true" + one.shown + "}\n");
  }
  const auto in_query = transaction_of(accepted(put("/v1/kv?key=k&ttl=5m", "v")));
  EXPECT_EQ(std::get<put_operation>(in_query.success.at(0)).end, key_end::after(300'000));
}

TEST_F(http_api_test, refuses_ends_that_are_none) {
  for (const char* query :
       {"ttl=", "ttl=0", "ttl=0s", "ttl=30", "ttl=-1s", "ttl=1.5s", "ttl=3651d", "ttl=Keep",
        "ttl=99999999999999999999d", "lease=", "lease=0", "lease=-1", "lease=x", "lease=9223372036854775808",
        "ttl=30s&lease=7", "ttl=keep&lease=7", "ttl=30s&ttl=30s"})
    expect_problem(refused(put("/v1/kv/k?" + std::string{query}, "v")), 400, "bad-parameter");
  expect_problem(refused(get("/v1/kv/k?ttl=30s")), 400, "bad-parameter");
  expect_problem(refused(put("/v1/kv?ttl=30s", "v")), 400, "bad-key");
  for (const char* end :
       {R"("ttl":30)", R"("ttl":"30")", R"("ttl":null)", R"("ttl":"0s")", R"("ttl":"3651d")", R"("lease":0)",
        R"("lease":1.0)", R"("lease":1e3)", R"("lease":-1)", R"("lease":"")", R"("lease":"x")",
        R"("lease":true)", R"("lease":9223372036854775808)", R"("ttl":"30s","lease":7)"}) {
    SCOPED_TRACE(end);
    const std::string named = R"({"key":"k",)" + std::string{end} + "}";
    const std::string with_value = R"({"key":"k","value":1,)" + std::string{end} + "}";
    for (auto& [target, body] : {std::pair{"/v1/bulk", R"({"items":[)" + with_value + "]}"},
                                 std::pair{"/v1/txn", R"({"success":[{"put":)" + with_value + "}]}"},
                                 std::pair{"/v1/txn", R"({"success":[{"incr":)" + named + "}]}"},
                                 std::pair{"/v1/txn", R"({"failure":[{"touch":)" + named + "}]}"},
                                 std::pair{"/v1/incr", named}, std::pair{"/v1/touch", named}})
      expect_problem(refused(post(target, body)), 400, "bad-body");
  }
}

TEST_F(http_api_test, operations_say_when_their_keys_end) {
  const auto bulk = transaction_of(accepted(post("/v1/bulk", R"({"items":[
    {"key":"a","value":1}, {"key":"b","value":1,"ttl":"12h"}, {"key":"c","value":1,"ttl":"keep"},
    {"key":"d","value":1,"lease":7}, {"key":"e","value":1,"lease":"9223372036854775807"}]})")));
  std::vector<key_end> ends;
  for (auto& one : bulk.success)
    ends.push_back(std::get<put_operation>(one).end);
  EXPECT_EQ(ends, (std::vector<key_end>{{},
                                        key_end::after(12 * 3'600'000),
                                        key_end::kept(),
                                        key_end::with(lease_id{7}),
                                        key_end::with(lease_id{limits::lease_id_max})}));

  const auto txn = accepted(post("/v1/txn", R"({"success":[
    {"put":{"key":"a","value":"x","ttl":"500ms"}}, {"incr":{"key":"n"}}, {"incr":{"key":"n","ttl":"1s"}},
    {"incr":{"key":"n","by":2,"lease":7}}, {"touch":{"key":"a","ttl":"never"}},
    {"touch":{"key":"b","lease":7}}]})"));
  EXPECT_EQ(
      transaction_of(txn).success,
      (std::vector<operation>{put_operation{"a", blob{"x"}, media_type::text, key_end::after(500)},
                              increment_operation{"n", 1, key_end::kept()},
                              increment_operation{"n", 1, key_end::after(1'000)},
                              increment_operation{"n", 2, key_end::with(lease_id{7})},
                              touch_operation{"a", {}}, touch_operation{"b", key_end::with(lease_id{7})}}));
  EXPECT_THAT(text_of(txn.renderer.render(applied({touch_result{true}, touch_result{false}}))),
              HasSubstr(R"("results":[{"touch":{"found":true}},{"touch":{"found":false}}])"));
}

TEST_F(http_api_test, touches_a_key) {
  const auto call = accepted(post("/v1/touch", R"({"key":"k","ttl":"7d"})"));
  EXPECT_EQ(transaction_of(call).success,
            (std::vector<operation>{touch_operation{"k", key_end::after(7 * 86'400'000)}}));
  EXPECT_EQ(text_of(call.renderer.render(applied({touch_result{true}}))),
            "{\"key\":\"k\",\"revision\":5,\"found\":true}\n");
  const auto absent = call.renderer.render(applied({touch_result{false}}));
  expect_problem(absent, 404, "key-not-found");
  EXPECT_THAT(absent.headers, HasSubstr("Troupe-Revision: 5\r\n"));
  for (const char* bad : {"{}", R"({"ttl":"1s"})", R"({"key":"k","value":1})", R"({"key":""})", "[]"})
    expect_problem(refused(post("/v1/touch", bad)), 400, "bad-body");
}

TEST_F(http_api_test, reads_show_when_a_key_ends) {
  auto one = found({item("k", "v")});
  const auto render = [&](std::optional<std::string> accept) {
    auto request = get("/v1/kv/k");
    request.accept = std::move(accept);
    return accepted(request).renderer.render(one);
  };
  const auto lasting = render("application/json");
  EXPECT_THAT(lasting.headers, Not(HasSubstr("Troupe-TTL-Ms")));
  EXPECT_THAT(text_of(lasting), HasSubstr("\"version\":2}\n"));
  one.ends = {{0, 29'500, {}}};
  EXPECT_THAT(render({}).headers, HasSubstr("\r\nTroupe-TTL-Ms: 29500\r\n"));
  EXPECT_THAT(text_of(render("application/json")), HasSubstr("\"version\":2,\"ttl_ms\":29500}\n"));
  one.ends = {{0, 0, {}}};
  EXPECT_THAT(render({}).headers, HasSubstr("\r\nTroupe-TTL-Ms: 0\r\n"));
  one.ends = {{0, 0, lease_id{7}}};
  EXPECT_THAT(render({}).headers, HasSubstr("\r\nTroupe-Lease: 7\r\n"));
  EXPECT_THAT(text_of(render("application/json")), HasSubstr("\"version\":2,\"lease\":7}\n"));
}

TEST_F(http_api_test, a_range_shows_when_its_keys_end) {
  auto page = found({item("a", "x"), item("b", "x"), item("c", "x"), item("d", "x")});
  page.ends = {{1, 250, {}}, {3, 0, lease_id{7}}};
  for (const char* target : {"/v1/kv?prefix=", "/v1/kv?keys_only=true"}) {
    const auto body = boost::json::parse(accepted(get(target)).renderer.render(page).body.view());
    const auto& items = body.at("items").as_array();
    ASSERT_EQ(items.size(), 4u);
    for (std::size_t i : {0, 2}) {
      EXPECT_FALSE(items[i].as_object().contains("ttl_ms"));
      EXPECT_FALSE(items[i].as_object().contains("lease"));
    }
    EXPECT_EQ(items[1].at("ttl_ms").as_int64(), 250);
    EXPECT_EQ(items[3].at("lease").as_int64(), 7);
  }
}

TEST_F(http_api_test, grants_leases) {
  const auto granted = [&](std::string body) {
    return std::get<grant_lease>(written(accepted(post("/v1/leases", std::move(body)))).body);
  };
  EXPECT_EQ(granted(R"({"ttl":"10s"})"), (grant_lease{{}, 10'000}));
  EXPECT_EQ(granted(R"({"ttl":"10s","id":7})"), (grant_lease{lease_id{7}, 10'000}));
  EXPECT_EQ(granted(R"({"ttl":"10s","id":"7"})"), (grant_lease{lease_id{7}, 10'000}));
  for (const char* bad : {"{}", R"({"id":7})", R"({"ttl":"keep"})", R"({"ttl":"0"})", R"({"ttl":10})",
                          R"({"ttl":"10s","id":0})", R"({"ttl":"10s","lease":7})", "[]"})
    expect_problem(refused(post("/v1/leases", bad)), 400, "bad-body");
  expect_problem(refused(post("/v1/leases?embed=sync", R"({"ttl":"10s"})")), 400, "bad-parameter");

  auto request = post("/v1/leases", R"({"ttl":"10s"})");
  request.idempotency_key = "once";
  const auto call = accepted(request);
  EXPECT_EQ(written(call).idempotency.value().key, "once");
  auto result = applied({lease_result{lease_id{12}, 0}});
  const auto response = call.renderer.render(result);
  EXPECT_EQ(response.status, 201u);
  EXPECT_EQ(response.headers, "Troupe-Revision: 5\r\n");
  EXPECT_EQ(text_of(response), "{\"lease\":12,\"ttl_ms\":10000,\"revision\":5}\n");
  result.replayed = true;
  result.results.clear();
  const auto forgotten = call.renderer.render(result);
  EXPECT_THAT(forgotten.headers, HasSubstr("Idempotent-Replayed: true\r\n"));
  EXPECT_EQ(text_of(forgotten), "{\"lease\":null,\"ttl_ms\":10000,\"revision\":5}\n");
}

TEST_F(http_api_test, renews_leases) {
  const auto call = accepted(post("/v1/leases/renew", R"({"leases":[12,"7",9,7]})"));
  EXPECT_EQ(std::get<renew_leases_request>(call.body).ids,
            (std::vector<lease_id>{lease_id{7}, lease_id{9}, lease_id{12}}));
  EXPECT_EQ(
      text_of(call.renderer.render(leases({{lease_id{12}, 500, 0}, {lease_id{9}, 10'000, 3}}))),
      "{\"renewed\":[{\"lease\":12,\"ttl_ms\":500,\"keys\":0},{\"lease\":9,\"ttl_ms\":10000,\"keys\":3}],"
      "\"gone\":[7]}\n");
  EXPECT_EQ(text_of(call.renderer.render(leases({}))), "{\"renewed\":[],\"gone\":[7,9,12]}\n");
  // The leases may have been renewed although the answer is lost.
  expect_problem(render_lost(call, false), 504, "outcome-unknown");

  const auto list_of = [](std::size_t count) {
    std::string list = R"({"leases":[1)";
    for (std::size_t i = 1; i < count; ++i)
      list += ",1";
    return list + "]}";
  };
  accepted(post("/v1/leases/renew", list_of(limits::leases_at_once_max)));
  for (const std::string& bad : {list_of(limits::leases_at_once_max + 1), std::string{"{}"},
                                 std::string{R"({"leases":[]})"}, std::string{R"({"leases":7})"},
                                 std::string{R"({"leases":[0]})"}, std::string{R"({"leases":[null]})"}})
    expect_problem(refused(post("/v1/leases/renew", bad)), 400, "bad-body");
}

TEST_F(http_api_test, lists_leases) {
  const auto asked = [&](std::string target) { return std::get<read_request>(accepted(get(target)).body); };
  EXPECT_EQ(asked("/v1/leases"), (read_request{lease_query{{}, {}, true}, consistency::linearizable}));
  EXPECT_EQ(asked("/v1/leases?after=7&consistency=stale"),
            (read_request{lease_query{{}, lease_id{7}, true}, consistency::stale}));
  for (const char* query : {"after=0", "after=x", "limit=1", "revision=1"})
    expect_problem(refused(get("/v1/leases?" + std::string{query})), 400, "bad-parameter");
  const auto call = accepted(get("/v1/leases"));
  auto two = leases({{lease_id{7}, 10'000, 3}, {lease_id{8}, 500, 0}});
  EXPECT_EQ(text_of(call.renderer.render(two)),
            "{\"leases\":[{\"lease\":7,\"ttl_ms\":10000,\"keys\":3},{\"lease\":8,\"ttl_ms\":500,\"keys\":0}],"
            "\"more\":false}\n");
  two.more = true;
  EXPECT_THAT(text_of(call.renderer.render(two)), HasSubstr("],\"more\":true}\n"));
}

TEST_F(http_api_test, lists_the_keys_of_a_lease) {
  const auto asked = [&](std::string target) { return std::get<read_request>(accepted(get(target)).body); };
  EXPECT_EQ(asked("/v1/leases/7").body, query{(lease_keys_query{lease_id{7}, "", 1'000})});
  EXPECT_EQ(asked("/v1/leases/7?after=a%FF&limit=2").body,
            query{(lease_keys_query{lease_id{7}, "a\xff", 2})});
  for (const char* target : {"0", "x", "renew", "7?limit=0", "7?limit=10001", "7?revision=1"})
    expect_problem(refused(get("/v1/leases/" + std::string{target})), 400, "bad-parameter");

  const auto call = accepted(get("/v1/leases/7"));
  auto keys = leases({{lease_id{7}, 10'000, 3}});
  keys.items = {item("a", ""), item("b\xff", "")};
  keys.more = true;
  EXPECT_EQ(text_of(call.renderer.render(keys)),
            "{\"lease\":7,\"ttl_ms\":10000,\"keys\":[\"a\",{\"base64\":\"Yv8=\"}],\"more\":true}\n");
  EXPECT_EQ(text_of(call.renderer.render(leases({{lease_id{7}, 1, 0}}))),
            "{\"lease\":7,\"ttl_ms\":1,\"keys\":[],\"more\":false}\n");
  expect_problem(call.renderer.render(leases({})), 404, "lease-not-found");
}

TEST_F(http_api_test, shows_the_remaining_time_of_a_lease) {
  for (const char* target : {"/v1/leases", "/v1/leases/7"})
    for (const std::int64_t left_ms : {0, 1'234})
      EXPECT_THAT(text_of(accepted(get(target)).renderer.render(leases({{lease_id{7}, 10'000, 0, left_ms}}))),
                  HasSubstr("\"remaining_ms\":" + std::to_string(left_ms)));
}

TEST_F(http_api_test, revokes_a_lease) {
  const auto call = accepted(make(http_method::del, "/v1/leases/7"));
  EXPECT_EQ(std::get<revoke_lease>(written(call).body), revoke_lease{lease_id{7}});
  auto result = applied({lease_result{lease_id{7}, 3}});
  EXPECT_EQ(text_of(call.renderer.render(result)), "{\"lease\":7,\"deleted\":3,\"revision\":5}\n");
  result.results.clear();
  EXPECT_EQ(text_of(call.renderer.render(result)), "{\"lease\":7,\"deleted\":null,\"revision\":5}\n");
  result.code = outcome::lease_unknown;
  const auto gone = call.renderer.render(result);
  expect_problem(gone, 404, "lease-not-found");
  EXPECT_THAT(gone.headers, HasSubstr("Troupe-Revision: 5\r\n"));
  result.code = outcome::idempotency_conflict;
  expect_problem(call.renderer.render(result), 422, "idempotency-conflict");
  for (const char* target : {"0", "x", "7?after=a"})
    expect_problem(refused(make(http_method::del, "/v1/leases/" + std::string{target})), 400,
                   "bad-parameter");
}

TEST_F(http_api_test, says_why_a_lease_refused_a_write) {
  const auto call = accepted(put("/v1/kv/k?lease=7", "v"));
  for (auto& [code, status, slug] : {std::tuple{outcome::lease_unknown, 409u, "lease-not-found"},
                                     std::tuple{outcome::lease_exists, 409u, "lease-exists"},
                                     std::tuple{outcome::lease_full, 409u, "lease-full"},
                                     std::tuple{outcome::leases_full, 503u, "leases-full"}}) {
    command_result result;
    result.code = code;
    const auto response = call.renderer.render(result);
    expect_problem(response, status, slug);
    EXPECT_THAT(text_of(response), HasSubstr("nothing was applied"));
  }
}

} // namespace
} // namespace troupe::net::http_api_ends_tests
