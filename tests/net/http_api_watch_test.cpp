// GET /v1/watch as a translation, and the text of its answers.

#include "net/rest/watch_text.hpp"
#include "tests/net/http_api_fixture.hpp"

namespace troupe::net::http_api_watch_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;

class http_api_watch_test : public http_api_test {
protected:
  watch_request watched(http_request request) {
    return std::get<watch_request>(accepted(std::move(request)).body);
  }
  static http_request resumed(std::string target, std::string last_event_id) {
    auto request = get(std::move(target));
    request.last_event_id = std::move(last_event_id);
    return request;
  }
};

key_event put_event(key_value now, std::optional<key_value> before = {}) {
  return {key_event::kind::put, key_event::match::none, std::move(now), std::move(before)};
}

watch_result happened(std::uint64_t revision, std::vector<revision_events> events) {
  return {watch_outcome::ok,
          revision_t{revision},
          std::make_shared<const std::vector<revision_events>>(std::move(events)),
          {}};
}

TEST_F(http_api_watch_test, translates_a_request_that_waits) {
  const auto call = accepted(get("/v1/watch?prefix=user/&from_revision=12&filter=a%3Db&values=false"
                                 "&previous=true&wait=30s"));
  watch_request expected;
  expected.start = "user/";
  expected.end = "user0";
  expected.from = revision_t{12};
  expected.filter = "a=b";
  expected.values = false;
  expected.previous = true;
  EXPECT_EQ(std::get<watch_request>(call.body), expected);
  EXPECT_EQ(call.timeout_ms, 30'000u);
  EXPECT_FALSE(call.stream);
  EXPECT_EQ(accepted(get("/v1/watch?key=a&wait=1ms")).timeout_ms, 100u);
  EXPECT_EQ(accepted(get("/v1/watch?key=a&wait=10m")).timeout_ms, 600'000u);
}

TEST_F(http_api_watch_test, translates_keys_and_a_request_that_does_not_wait) {
  watch_request expected;
  expected.start = "a";
  expected.end = std::string{"a\0", 2};
  expected.wait = false;
  for (auto target : {"/v1/watch?key=a&wait=0", "/v1/watch?key=a&wait=0s"}) {
    const auto call = accepted(get(target));
    EXPECT_EQ(std::get<watch_request>(call.body), expected);
    EXPECT_EQ(call.timeout_ms, api.options().timeout_ms);
    EXPECT_FALSE(call.stream);
  }
  const auto all = watched(get("/v1/watch?prefix=&wait=0s"));
  EXPECT_EQ(all.start + all.end, "");
}

TEST_F(http_api_watch_test, a_request_without_wait_is_a_stream_that_resumes) {
  const auto call = accepted(get("/v1/watch?prefix=a&from_revision=5"));
  ASSERT_TRUE(call.stream);
  EXPECT_EQ(std::get<watch_request>(call.body), *call.stream);
  EXPECT_FALSE(call.stream->wait) << "the head of the response leaves at once";
  EXPECT_EQ(call.stream->from, revision_t{5});
  EXPECT_EQ(watched(resumed("/v1/watch?prefix=a&from_revision=5", "41")).from, revision_t{42});
  EXPECT_EQ(watched(resumed("/v1/watch?prefix=a", "0")).from, revision_t{1});
}

TEST_F(http_api_watch_test, refuses_wrong_requests) {
  for (auto target :
       {"/v1/watch", "/v1/watch?key=a&prefix=b", "/v1/watch?prefix=a&from_revision=0",
        "/v1/watch?prefix=a&from_revision=x", "/v1/watch?prefix=a&wait=5", "/v1/watch?prefix=a&wait=11m",
        "/v1/watch?prefix=a&values=no", "/v1/watch?prefix=a&previous=1", "/v1/watch?prefix=a&start=b"})
    expect_problem(refused(get(target)), 400, "bad-parameter");
  expect_problem(refused(get("/v1/watch?key=")), 400, "bad-key");
  for (auto id : {"", "x", "-1", "18446744073709551615"})
    expect_problem(refused(resumed("/v1/watch?prefix=a", id)), 400, "bad-header");
}

TEST_F(http_api_watch_test, renders_changes) {
  key_event gone;
  gone.what = key_event::kind::deleted;
  gone.now.key = "\xff";
  gone.before = item("\xff", "old", media_type::text, 5);
  gone.matching = key_event::match::ends;
  key_event late = gone;
  late.what = key_event::kind::expired;
  late.now.key = "z";
  late.before.reset();
  late.matching = key_event::match::none;
  const auto result = happened(9, {{revision_t{7}, {put_event(item("a", "[1,\n2]", media_type::json))}},
                                   {revision_t{8}, {gone, late}}});
  const auto call = accepted(get("/v1/watch?prefix=&previous=true&wait=1s"));
  const auto response = call.renderer.render(result);
  EXPECT_EQ(response.status, 200u);
  EXPECT_THAT(response.headers, HasSubstr("Troupe-Revision: 9\r\n"));
  EXPECT_EQ(response.body.view(),
            R"({"revision":9,"events":[{"revision":7,"changes":[{"kind":"put","key":"a","value":[1,)"
            "\n"
            R"(2],"media_type":"application/json","create_revision":3,"mod_revision":7,"version":2,)"
            R"("previous":null}]},{"revision":8,"changes":[{"kind":"delete","key":{"base64":"/w=="},)"
            R"("previous":{"key":{"base64":"/w=="},"value":"old","media_type":"text/plain",)"
            R"("create_revision":3,"mod_revision":5,"version":2},"match":"ends"},)"
            R"({"kind":"expire","key":"z","previous":null}]}]})"
            "\n");
}

TEST_F(http_api_watch_test, renders_only_what_was_asked_for) {
  const auto result = happened(7, {{revision_t{7}, {put_event(item("a", ""))}}});
  const auto call = accepted(get("/v1/watch?prefix=&values=false&wait=1s"));
  EXPECT_EQ(call.renderer.render(result).body.view(),
            R"({"revision":7,"events":[{"revision":7,"changes":[{"kind":"put","key":"a",)"
            R"("media_type":"text/plain","create_revision":3,"mod_revision":7,"version":2}]}]})"
            "\n");
}

TEST_F(http_api_watch_test, a_watcher_of_the_future_does_not_go_back) {
  const auto call = accepted(get("/v1/watch?prefix=&from_revision=100&wait=0s"));
  EXPECT_EQ(call.renderer.render(watch_result{watch_outcome::ok, revision_t{9}, nullptr, {}}).body.view(),
            "{\"revision\":99,\"events\":[]}\n");
}

TEST_F(http_api_watch_test, renders_what_cannot_be_watched) {
  for (auto target : {"/v1/watch?prefix=&from_revision=2", "/v1/watch?prefix=&from_revision=2&wait=1s"}) {
    const auto call = accepted(get(target));
    const auto gone =
        call.renderer.render(watch_result{watch_outcome::compacted, revision_t{40}, nullptr, {}});
    expect_problem(gone, 410, "compacted");
    EXPECT_THAT(gone.body.view(), HasSubstr("\"revision\":40"));
    EXPECT_THAT(gone.body.view(), HasSubstr("list the keys at revision 40, and watch from 41"));
    const auto wrong =
        call.renderer.render(watch_result{watch_outcome::bad_filter, revision_t{40}, nullptr, "no field"});
    expect_problem(wrong, 400, "bad-parameter");
    EXPECT_THAT(wrong.body.view(), HasSubstr("filter: no field"));
    expect_problem(call.renderer.render(refusal{refusal_kind::no_leader, 100, "none"}), 503, "no-leader");
  }
}

TEST_F(http_api_watch_test, each_revision_is_one_server_sent_event) {
  const auto call = accepted(get("/v1/watch?prefix="));
  const auto result = happened(9, {{revision_t{7}, {put_event(item("a", "[1,\r\n2]", media_type::json))}},
                                   {revision_t{8}, {put_event(item("b", "x\ny"))}}});
  const auto head = call.renderer.render(result);
  EXPECT_EQ(head.status, 200u);
  EXPECT_EQ(head.content_type, "text/event-stream");
  EXPECT_EQ(head.headers, "X-Accel-Buffering: no\r\n");
  EXPECT_EQ(head.body.size(), 0u);
  EXPECT_EQ(watch_events_text(watch_view{*call.stream}, *result.events),
            "id: 7\n"
            R"(data: {"revision":7,"changes":[{"kind":"put","key":"a","value":[1,  2],)"
            R"("media_type":"application/json","create_revision":3,"mod_revision":7,"version":2}]})"
            "\n\n"
            "id: 8\n"
            R"(data: {"revision":8,"changes":[{"kind":"put","key":"b","value":"x\ny",)"
            R"("media_type":"text/plain","create_revision":3,"mod_revision":7,"version":2}]})"
            "\n\n");
  EXPECT_EQ(watch_mark_text(revision_t{9}),
            "id: 9\nevent: progress\ndata: {\"revision\":9,\"changes\":[]}\n\n");
  EXPECT_EQ(watch_end_text(watch_result{watch_outcome::compacted, revision_t{9}, nullptr, {}}),
            "event: compacted\ndata: {\"revision\":9}\n\n");
}

} // namespace
} // namespace troupe::net::http_api_watch_tests
