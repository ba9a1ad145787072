// Reads, refusals by the node, and the requests of operators.

#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::http_api_read_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST_F(http_api_test, translates_the_parameters_of_reads) {
  const auto plain = std::get<read_request>(accepted(get("/v1/kv/k")).body);
  EXPECT_EQ(plain.mode, consistency::linearizable);
  EXPECT_EQ(std::get<get_query>(plain.body), (get_query{"k", std::nullopt}));
  const auto old = std::get<read_request>(accepted(get("/v1/kv/k?consistency=stale&revision=17")).body);
  EXPECT_EQ(old.mode, consistency::stale);
  EXPECT_EQ(std::get<get_query>(old.body), (get_query{"k", revision_t{17}}));
  const auto proxied = std::get<read_request>(accepted(get("http://node:8000/v1/kv/k")).body);
  EXPECT_EQ(std::get<get_query>(proxied.body).key, "k");
  EXPECT_EQ(accepted(make(http_method::head, "/v1/kv/k")).body, accepted(get("/v1/kv/k")).body);
}

TEST_F(http_api_test, slashes_and_dots_in_the_path_belong_to_the_key) {
  for (std::string key : {"app/db/host", "/lead", "trail/", "a//b", "/", "//", "./a", "a/.", "a/./b",
                          "a/../b", "../search", "../../..", "a/b|c"})
    // A query or a host selects another parser.
    for (auto target : {"/v1/kv/" + key, "/v1/kv/" + key + "?revision=3", "http://node/v1/kv/" + key}) {
      const auto read = api.translate(get(target));
      ASSERT_TRUE(read.call) << target;
      EXPECT_EQ(std::get<get_query>(std::get<read_request>(read.call->body).body).key, key) << target;
      EXPECT_EQ(read.family, route_family::kv);
    }
  EXPECT_EQ(accepted(get("/v1/kv/a/b%2Fc/%252F")).body, accepted(get("/v1/kv?key=a/b/c/%252F")).body);
  expect_problem(refused(get("/v1/kv/")), 400, "bad-key");
}

// nginx with a path in proxy_pass makes /v1/kv/%2Flead the key "lead".
TEST_F(http_api_test, the_key_may_stand_in_the_query) {
  for (std::string key : {"%2Flead", "a%2F..%2Fb", "%00%FF", "a|b"}) {
    const auto query = api.translate(get("/v1/kv?revision=3&key=" + key));
    const auto path = api.translate(get("/v1/kv/" + key + "?revision=3"));
    ASSERT_TRUE(query.call && path.call) << key;
    EXPECT_EQ(query.call->body, path.call->body) << key;
    EXPECT_EQ(query.family, route_family::kv);
  }
  EXPECT_EQ(transaction_of(accepted(put("/v1/kv?key=%2Fa", "x"))).success,
            transaction_of(accepted(put("/v1/kv/%2Fa", "x"))).success);
  EXPECT_EQ(transaction_of(accepted(make(http_method::del, "/v1/kv?key=%2Fa"))).success,
            (std::vector<operation>{delete_operation{"/a"}}));
  EXPECT_EQ(accepted(make(http_method::head, "/v1/kv?key=a+b")).body, accepted(get("/v1/kv/a%20b")).body);
}

TEST_F(http_api_test, returns_values_unchanged) {
  const auto renderer = accepted(get("/v1/kv/k")).renderer;
  const std::string number = " 123456789012345678901234567890.000 ";
  const auto json = renderer.render(found({item("k", number, media_type::json)}));
  EXPECT_EQ(json.status, 200u);
  EXPECT_EQ(json.body.view(), number);
  EXPECT_EQ(json.content_type, "application/json");
  EXPECT_THAT(json.headers, HasSubstr("ETag: \"7\"\r\n"));
  EXPECT_THAT(json.headers, HasSubstr("Troupe-Revision: 9\r\n"));
  EXPECT_EQ(renderer.render(found({item("k", "x")})).content_type, "text/plain; charset=utf-8");
  EXPECT_EQ(renderer.render(found({item("k", "x", media_type::bytes)})).content_type,
            "application/octet-stream");
  const auto absent = renderer.render(found({}));
  expect_problem(absent, 404, "key-not-found");
  EXPECT_THAT(absent.headers, HasSubstr("Troupe-Revision: 9\r\n"));
}

TEST_F(http_api_test, returns_an_envelope_when_accept_names_json_and_not_text) {
  auto request = get("/v1/kv/k");
  for (std::string accept :
       {"application/json", "Application/JSON;q=0.5, application/xml", "application/json, */*;q=0"}) {
    request.accept = accept;
    const auto response = accepted(request).renderer.render(found({item("k", "h\xc3\xa4\"\x01")}));
    EXPECT_EQ(response.body.view(),
              "{\"key\":\"k\",\"value\":\"h\xc3\xa4\\\"\\u0001\",\"media_type\":\"text/plain\","
              "\"create_revision\":3,\"mod_revision\":7,\"version\":2}\n");
  }
  for (std::string accept : {"*/*", "application/json;q=0", "text/plain", "application/jsonx", "",
                             "application/json, text/plain, */*", "application/json, text/javascript",
                             "*/*, application/json", "text/html, application/json;q=0.5"}) {
    request.accept = accept;
    EXPECT_EQ(accepted(request).renderer.render(found({item("k", "raw")})).body.view(), "raw");
  }
  request.accept = "application/json";
  const auto renderer = accepted(request).renderer;
  EXPECT_THAT(std::string{renderer.render(found({item("k", "\xff", media_type::bytes)})).body.view()},
              HasSubstr("\"value\":{\"base64\":\"/w==\"}"));
  // Clients of other interfaces can store bytes that do not match their media type. The envelope is JSON all
  // the same.
  for (auto type : {media_type::json, media_type::text})
    EXPECT_THAT(std::string{renderer.render(found({item("k", "\xff}", type)})).body.view()},
                HasSubstr("\"value\":{\"base64\":\"/30=\"}"));
}

TEST_F(http_api_test, answers_conditional_reads) {
  auto request = get("/v1/kv/k");
  request.if_none_match = "\"7\"";
  const auto unchanged = accepted(request).renderer.render(found({item("k", "x")}));
  EXPECT_EQ(unchanged.status, 304u);
  EXPECT_EQ(unchanged.body.size(), 0u);
  EXPECT_THAT(unchanged.headers, HasSubstr("ETag: \"7\"\r\n"));
  EXPECT_EQ(accepted(request).renderer.render(found({item("k", "x", media_type::text, 8)})).status, 200u);
  for (std::string tags : {"W/\"7\"", "\"7-gzip\"", "\"6\", \"7\"", "*"}) {
    request.if_none_match =
        tags; // as proxies make them of the ETag, and as caches with several answers send them
    EXPECT_EQ(accepted(request).renderer.render(found({item("k", "x")})).status, 304u) << tags;
    EXPECT_EQ(accepted(request).renderer.render(found({})).status, 404u) << tags;
  }
  request = get("/v1/kv/k");
  request.if_match = "\"6\"";
  expect_problem(accepted(request).renderer.render(found({item("k", "x")})), 412, "precondition-failed");
  expect_problem(accepted(request).renderer.render(found({})), 412, "precondition-failed");
}

// A browser that has the value asks with its tag also when a page wants the JSON object. After a 304 the page
// would get the value.
TEST_F(http_api_test, the_value_and_the_json_object_have_different_tags) {
  const auto answer = [&](std::optional<std::string> accept, std::string tag) {
    auto request = get("/v1/kv/k");
    request.accept = std::move(accept);
    request.if_none_match = std::move(tag);
    return accepted(request).renderer.render(found({item("k", "x")}));
  };
  EXPECT_THAT(answer({}, "\"1\"").headers, HasSubstr("ETag: \"7\"\r\n"));
  EXPECT_THAT(answer("application/json", "\"1\"").headers, HasSubstr("ETag: \"7-json\"\r\n"));
  EXPECT_EQ(answer("application/json", "\"7\"").status, 200u);
  EXPECT_EQ(answer({}, "\"7-json\"").status, 200u);
  for (std::string tag : {"\"7-json\"", "W/\"7-json\"", "\"7-json-gzip\"", "\"7\", \"7-json\"", "*"})
    EXPECT_EQ(answer("application/json", tag).status, 304u) << tag;
}

// Without Cache-Control a proxy such as Varnish keeps a value for minutes, and shows it after an acknowledged
// write.
TEST_F(http_api_test, caches_ask_before_they_use_a_value_and_keep_nothing_else) {
  auto request = get("/v1/kv/k");
  const auto value = accepted(request).renderer;
  EXPECT_EQ(value.render(found({item("k", "x")})).caching, cache_control::no_cache);
  EXPECT_EQ(value.render(found({})).caching, cache_control::no_store);
  request.accept = "application/json";
  EXPECT_EQ(accepted(request).renderer.render(found({item("k", "x")})).caching, cache_control::no_cache);
  request.if_none_match = "\"7-json\"";
  EXPECT_EQ(accepted(request).renderer.render(found({item("k", "x")})).caching, cache_control::no_cache);
  EXPECT_EQ(accepted(get("/v1/kv")).renderer.render(found({})).caching, cache_control::no_store);
  EXPECT_EQ(accepted(get("/v1/cluster")).renderer.render(cluster_status{}).caching, cache_control::no_store);
  EXPECT_EQ(accepted(get("/v1/search?q=x")).renderer.render(search_result{}).caching,
            cache_control::no_store);
  EXPECT_EQ(refused(get("/healthz")).caching, cache_control::no_store);
  EXPECT_EQ(refused(get("/docs/start.js")).caching, cache_control::one_hour);
}

TEST_F(http_api_test, a_frozen_node_is_not_alive) {
  api_options frozen;
  frozen.why_frozen = [] { return "the disk has made no progress"; };
  EXPECT_EQ(http_api{frozen}.translate(get("/healthz")).call.response().status, 503u);
}

TEST_F(http_api_test, pages_through_a_range_at_one_revision) {
  const auto call = accepted(get("/v1/kv?prefix=user/&limit=2"));
  const auto first = std::get<range_query>(std::get<read_request>(call.body).body);
  EXPECT_EQ(first.start, "user/");
  EXPECT_EQ(first.end, "user0");
  EXPECT_EQ(first.limit, 2u);
  EXPECT_FALSE(first.at);
  auto page = found({item("user/1", "a"), item("user/2", "b")});
  page.more = true;
  const auto body = boost::json::parse(call.renderer.render(page).body.view()).as_object();
  EXPECT_EQ(body.at("revision").as_int64(), 9);
  EXPECT_EQ(body.at("items").as_array().size(), 2u);
  const std::string cursor{body.at("cursor").as_string()};

  for (std::string target :
       {"/v1/kv?limit=2&cursor=" + cursor, "/v1/kv?prefix=user/&limit=2&cursor=" + cursor,
        "/v1/kv?revision=9&limit=2&cursor=" + cursor}) {
    const auto next_call = accepted(get(target));
    const auto next = std::get<range_query>(std::get<read_request>(next_call.body).body);
    EXPECT_EQ(next.start, std::string("user/2\0", 7));
    EXPECT_EQ(next.end, "user0");
    EXPECT_EQ(next.at, revision_t{9});
    EXPECT_EQ(next.limit, 2u);
    EXPECT_THAT(std::string{next_call.renderer.render(found({})).body.view()}, HasSubstr("\"cursor\":null"));
  }
  expect_problem(refused(get("/v1/kv?prefix=other&cursor=" + cursor)), 400, "bad-parameter");
  expect_problem(refused(get("/v1/kv?revision=8&cursor=" + cursor)), 400, "bad-parameter");
  auto damaged = cursor;
  damaged[3] = damaged[3] == 'A' ? 'B' : 'A';
  expect_problem(refused(get("/v1/kv?cursor=" + damaged)), 400, "bad-parameter");
  expect_problem(refused(get("/v1/kv?cursor=" + cursor + "A")), 400, "bad-parameter");
}

TEST_F(http_api_test, pages_backwards_and_without_values) {
  const auto call = accepted(get("/v1/kv?start=a&end=m&reverse=true&keys_only=true"));
  const auto query = std::get<range_query>(std::get<read_request>(call.body).body);
  EXPECT_TRUE(query.reverse);
  EXPECT_TRUE(query.keys_only);
  auto page = found({item("k\xff", "")});
  page.more = true;
  const auto text = std::string{call.renderer.render(page).body.view()};
  EXPECT_THAT(text, StartsWith("{\"items\":[{\"key\":{\"base64\":\"a/8=\"},\"media_type\":"));
  EXPECT_THAT(text, Not(HasSubstr("\"value\"")));
  const auto next =
      accepted(get("/v1/kv?cursor=" + std::string{boost::json::parse(text).at("cursor").as_string()}));
  const auto rest = std::get<range_query>(std::get<read_request>(next.body).body);
  EXPECT_EQ(rest.start, "a");
  EXPECT_EQ(rest.end, "k\xff");
  EXPECT_TRUE(rest.reverse);
}

TEST_F(http_api_test, contradicting_range_parameters_select_nothing) {
  for (std::string target : {"/v1/kv?prefix=b&end=a", "/v1/kv?prefix=a&start=b", "/v1/kv?start=a&end=a"}) {
    const auto query = std::get<range_query>(std::get<read_request>(accepted(get(target)).body).body);
    EXPECT_EQ(query.start, query.end) << target;
    EXPECT_FALSE(query.start.empty());
  }
}

TEST_F(http_api_test, renders_revisions_that_cannot_be_read) {
  for (auto target : {"/v1/kv/k?revision=3", "/v1/kv?revision=3"}) {
    const auto renderer = accepted(get(target)).renderer;
    query_result result;
    result.code = query_outcome::compacted;
    result.compacted = revision_t{5};
    expect_problem(renderer.render(result), 410, "compacted");
    result.code = query_outcome::future;
    expect_problem(renderer.render(result), 504, "revision-not-reached");
  }
}

TEST_F(http_api_test, renders_refusals_of_the_node) {
  struct {
    refusal_kind kind;
    unsigned status;
    std::string_view slug;
  } cases[] = {
      {refusal_kind::no_leader, 503, "no-leader"},
      {refusal_kind::overloaded, 503, "overloaded"},
      {refusal_kind::stopping, 503, "stopping"},
      {refusal_kind::disk_full, 503, "disk-full"},
      {refusal_kind::memory_full, 507, "memory-full"},
      {refusal_kind::not_ready, 503, "not-ready"},
      {refusal_kind::outcome_unknown, 504, "outcome-unknown"},
      {refusal_kind::timed_out, 504, "timed-out"},
      {refusal_kind::invalid, 400, "bad-parameter"},
  };
  const auto renderer = accepted(put("/v1/kv/k", "v")).renderer;
  for (auto& one : cases) {
    const auto response = renderer.render(refusal{one.kind, 1'200, "because"});
    expect_problem(response, one.status, one.slug);
    if (one.status == 503 || one.status == 507)
      EXPECT_EQ(response.retry_after_s, 2u);
    else
      EXPECT_EQ(response.headers, "");
  }
}

TEST_F(http_api_test, renders_commands_that_were_not_applied) {
  struct {
    outcome code;
    unsigned status;
    std::string_view slug;
  } cases[] = {
      {outcome::idempotency_conflict, 422, "idempotency-conflict"},
      {outcome::idempotency_full, 503, "idempotency-full"},
      {outcome::sessions_full, 503, "overloaded"},
      {outcome::malformed, 500, "internal"},
  };
  for (auto& one : cases) {
    command_result result;
    result.code = one.code;
    expect_problem(accepted(put("/v1/kv/k", "v")).renderer.render(result), one.status, one.slug);
  }
}

TEST_F(http_api_test, renders_lost_answers) {
  for (bool stopping : {false, true}) {
    for (auto request : {put("/v1/kv/k", "v"), make(http_method::del, "/v1/kv/k"), post("/v1/bulk", "{}"),
                         post("/v1/txn", "{}")})
      expect_problem(render_lost(accepted(request), stopping), 504, "outcome-unknown");
  }
  for (auto target : {"/v1/kv/k", "/v1/kv", "/v1/cluster"}) {
    expect_problem(render_lost(accepted(get(target)), false), 504, "timed-out");
    expect_problem(render_lost(accepted(get(target)), true), 503, "stopping");
  }
}

TEST_F(http_api_test, an_answer_of_another_request_is_an_internal_error) {
  expect_problem(accepted(put("/v1/kv/k", "v")).renderer.render(cluster_status{}), 500, "internal");
  expect_problem(accepted(get("/v1/cluster")).renderer.render(query_result{}), 500, "internal");
}

TEST_F(http_api_test, serves_health_and_pages_without_the_node) {
  EXPECT_EQ(refused(get("/healthz")).body.view(), "{\"status\":\"ok\"}\n");
  const auto root = refused(get("/"));
  EXPECT_EQ(root.status, 302u);
  EXPECT_EQ(root.headers, "Location: /docs\r\n");
  for (auto target : {"/docs", "/docs/"})
    EXPECT_EQ(refused(get(target)).content_type, "text/html; charset=utf-8");
  EXPECT_GT(refused(get("/docs/swagger-ui-bundle.js")).body.size(), 100'000u);
  EXPECT_THAT(std::string{refused(get("/docs/start.js")).body.view()}, HasSubstr("/openapi.json"));

  api_options options;
  options.metrics_text = [] { return std::string{"up 1\n"}; };
  const auto metrics = http_api{options}.translate(get("/metrics")).call;
  ASSERT_TRUE(metrics);
  EXPECT_EQ(metrics->renderer.render(cluster_status{}).body.view(), "up 1\n");
}

TEST_F(http_api_test, is_ready_when_a_linearizable_read_works) {
  const auto call = accepted(get("/readyz"));
  EXPECT_EQ(std::get<read_request>(call.body).mode, consistency::linearizable);
  EXPECT_EQ(call.renderer.render(found({})).body.view(), "{\"ready\":true,\"revision\":9}\n");
  for (auto kind : {refusal_kind::no_leader, refusal_kind::timed_out, refusal_kind::stopping}) {
    const auto response = call.renderer.render(refusal{kind, 0, "not now"});
    expect_problem(response, 503, "not-ready");
    EXPECT_EQ(response.retry_after_s, 1u);
  }
  expect_problem(render_lost(call, false), 503, "not-ready");
}

TEST_F(http_api_test, shows_the_cluster_and_snapshots) {
  cluster_status status;
  status.self = node_id{"n1"};
  const auto forming =
      boost::json::parse(accepted(get("/v1/cluster")).renderer.render(status).body.view()).as_object();
  EXPECT_TRUE(forming.at("cluster_id").is_null());
  EXPECT_TRUE(forming.at("leader").is_null());
  EXPECT_EQ(forming.at("role").as_string(), "forming");
  status.cluster = {1, 2};
  status.leader = node_id{"n2"};
  status.role = node_role::follower;
  status.term = term_t{3};
  status.members = {{node_id{"n1"}, "p1", "h1", node_role::follower, index_t{0}, -1},
                    {node_id{"n2"}, "p2", "h2", node_role::leader, index_t{4}, 12}};
  const auto formed =
      boost::json::parse(accepted(get("/v1/cluster")).renderer.render(status).body.view()).as_object();
  EXPECT_EQ(formed.at("leader").as_string(), "n2");
  EXPECT_EQ(formed.at("term").as_int64(), 3);
  const auto& members = formed.at("members").as_array();
  ASSERT_EQ(members.size(), 2u);
  EXPECT_TRUE(members[0].at("last_contact_ms").is_null());
  EXPECT_EQ(members[1].at("last_contact_ms").as_int64(), 12);
  EXPECT_EQ(members[1].at("match_index").as_int64(), 4);
  EXPECT_EQ(formed.at("health").at("status").as_string(), "unknown") << "a follower cannot tell";
  EXPECT_TRUE(formed.at("recovered").is_null());

  status.self = status.leader;
  status.role = node_role::leader;
  status.commit = index_t{5'000};
  status.members[0].match = index_t{5'000};
  status.recovered = "2026-01-01T00:00:00Z by=somebody";
  const auto led =
      boost::json::parse(accepted(get("/v1/cluster")).renderer.render(status).body.view()).as_object();
  const auto& health = led.at("health").as_object();
  EXPECT_EQ(health.at("status").as_string(), "unavailable") << "n1 was never heard, and n2 is behind";
  EXPECT_EQ(health.at("members").as_array()[1].at("lag").as_int64(), 4'996);
  EXPECT_EQ(health.at("problems").as_array().size(), 2u);
  EXPECT_EQ(led.at("recovered").as_string(), status.recovered);

  const auto call = accepted(make(http_method::post, "/v1/snapshot"));
  EXPECT_EQ(call.timeout_ms, api.options().snapshot_timeout_ms);
  EXPECT_EQ(call.renderer.render(snapshot_result{index_t{7}, term_t{2}, 99}).body.view(),
            "{\"index\":7,\"term\":2,\"bytes\":99}\n");
}

TEST_F(http_api_test, transfers_the_leadership) {
  const auto any = accepted(make(http_method::post, "/v1/cluster/transfer"));
  EXPECT_EQ(std::get<transfer_request>(any.body), transfer_request{});
  const auto named = accepted(post("/v1/cluster/transfer", "{\"to\":\"n2\"}"));
  EXPECT_EQ(std::get<transfer_request>(named.body), transfer_request{node_id{"n2"}});
  EXPECT_EQ(named.renderer.render(transfer_result{node_id{"n2"}, term_t{5}}).body.view(),
            "{\"leader\":\"n2\",\"term\":5}\n");
  const auto refused = named.renderer.render(refusal{refusal_kind::not_possible, 0, "n2 is not heard"});
  EXPECT_EQ(refused.status, 409u);
}

TEST_F(http_api_test, changes_the_members) {
  const auto added = accepted(post("/v1/cluster/members", "{\"id\":\"n4\",\"peer\":\"10.0.0.4:7000\"}"));
  EXPECT_EQ(std::get<member_request>(added.body),
            (member_request{member_action::add, node_id{"n4"}, "10.0.0.4:7000"}));
  EXPECT_EQ(added.renderer.render(member_result{true, index_t{9}, 3, 1}).body.view(),
            "{\"id\":\"n4\",\"changed\":true,\"index\":9,\"voters\":3,\"learners\":1}\n");
  const auto promoted = accepted(make(http_method::post, "/v1/cluster/members/n4/promote"));
  EXPECT_EQ(std::get<member_request>(promoted.body),
            (member_request{member_action::promote, node_id{"n4"}, {}}));
  const auto replaced = accepted(make(http_method::post, "/v1/cluster/members/n%2D4/replace"));
  EXPECT_EQ(std::get<member_request>(replaced.body),
            (member_request{member_action::replace, node_id{"n-4"}, {}}));
  const auto removed = accepted(make(http_method::del, "/v1/cluster/members/n4"));
  EXPECT_EQ(std::get<member_request>(removed.body),
            (member_request{member_action::remove, node_id{"n4"}, {}}));
  EXPECT_EQ(render_lost(removed, false).status, 504u) << "the member may have been removed";
  auto spelled = post("/v1/cluster/members", "{\"id\":\"n4\",\"peer\":\"LOCALHOST:7000\"}");
  EXPECT_EQ(std::get<member_request>(accepted(std::move(spelled)).body).peer_address, "127.0.0.1:7000")
      << "as members spell theirs";
}

TEST_F(http_api_test, refuses_ids_and_addresses_that_a_cluster_file_may_not_have) {
  const std::string longest(64, 'n');
  const std::string longer(65, 'n');
  const auto detail_of = [&](http_request request, const char* slug) {
    const auto response = refused(std::move(request));
    expect_problem(response, 400, slug);
    return std::string{boost::json::parse(response.body.view()).at("detail").as_string()};
  };
  accepted(make(http_method::del, "/v1/cluster/members/" + longest));
  for (auto* end : {"", "/promote", "/replace"}) {
    const auto method = *end ? http_method::post : http_method::del;
    for (auto& id : {longer, std::string{"n%204"}, std::string{"-n"}})
      EXPECT_NE(
          detail_of(make(method, "/v1/cluster/members/" + id + end), "bad-parameter").find("1 to 64 letters"),
          std::string::npos)
          << id << end;
  }
  for (auto& id : {longer, std::string{"n 4"}, std::string{}}) {
    const auto quoted = "\"" + id + "\"";
    EXPECT_NE(detail_of(post("/v1/cluster/members", "{\"id\":" + quoted + "}"), "bad-body").find("1 to 64"),
              std::string::npos);
    EXPECT_NE(detail_of(post("/v1/cluster/transfer", "{\"to\":" + quoted + "}"), "bad-body").find("1 to 64"),
              std::string::npos);
  }
  for (auto* peer : {"host", "0.0.0.0:7000", "host:0", ""})
    for (auto* target : {"/v1/cluster/members", "/v1/cluster/members/n4/replace"}) {
      auto body = std::string{"{\"peer\":\""} + peer + "\"" + (target[19] ? "}" : ",\"id\":\"n4\"}");
      EXPECT_EQ(detail_of(post(target, body), "bad-body").substr(0, 6), "peer: ") << target << peer;
    }
}

} // namespace
} // namespace troupe::net::http_api_read_tests
