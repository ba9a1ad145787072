// GET /v1/watch through the gateway: streams that a client opens, reads slowly and resumes.

#include "net/rest/watch_text.hpp"
#include "tests/net/http_gateway_fixture.hpp"

namespace troupe::net::http_watch_tests {
namespace {

using ::testing::HasSubstr;
using namespace test;

class http_watch_test : public http_gateway_test {
protected:
  /// The fake node leaves requests for these keys to the test.
  static constexpr std::string_view target = "/v1/watch?prefix=hold";

  static const watch_request& wanted(const request& one) { return std::get<watch_request>(one.body); }
  static watch_result quiet(std::uint64_t revision) {
    return {watch_outcome::ok, revision_t{revision}, nullptr, {}};
  }
  static watch_result put_at(std::uint64_t revision, std::string value) {
    key_event put;
    put.now.key = "hold";
    put.now.value = blob{value};
    put.now.type = media_type::text;
    std::vector<revision_events> events{{revision_t{revision}, {put}}};
    return {watch_outcome::ok,
            revision_t{revision},
            std::make_shared<const std::vector<revision_events>>(std::move(events)),
            {}};
  }
  static std::string
  reconnection(std::string_view to = target,
               std::string_view headers = "Accept: text/event-stream\r\nLast-Event-ID: 41") {
    return "GET " + std::string{to} + " HTTP/1.1\r\nHost: t\r\n" + std::string{headers} + "\r\n\r\n";
  }
  static void expect_retry(http_client& client, std::string_view after_ms, std::string_view why) {
    const auto response = client.receive().value();
    EXPECT_EQ(response.status, 200u);
    EXPECT_THAT(response.head, HasSubstr("\r\nContent-Type: text/event-stream\r\n"));
    EXPECT_THAT(response.body, testing::MatchesRegex("retry: " + std::string{after_ms} +
                                                     "\nid: 41\n: [^\n]*" + std::string{why} + "[^\n]*\n\n"));
    EXPECT_TRUE(client.ended());
  }
  /// Opens a stream, and returns the request that waits for its first change.
  request open(http_client& client) {
    client.send(get(target));
    answer(asked(), quiet(10));
    EXPECT_EQ(client.receive()->status, 200u);
    EXPECT_EQ(client.receive_chunk(), watch_mark_text(revision_t{10}));
    return asked();
  }
};

TEST_F(http_watch_test, streams_changes) {
  start();
  http_client client{gateway->port()};
  client.send(get(target));
  const auto first = asked();
  EXPECT_FALSE(wanted(first).wait);
  answer(first, quiet(10));
  const auto head = client.receive();
  for (auto line : {"Content-Type: text/event-stream", "Cache-Control: no-store", "X-Accel-Buffering: no",
                    "Transfer-Encoding: chunked"})
    EXPECT_THAT(head->head, HasSubstr(std::string("\r\n") + line + "\r\n"));
  EXPECT_EQ(client.receive_chunk(), watch_mark_text(revision_t{10}));
  const auto next = asked();
  EXPECT_TRUE(wanted(next).wait);
  EXPECT_EQ(wanted(next).from, revision_t{11});
  answer(next, put_at(11, "x"));
  EXPECT_THAT(*client.receive_chunk(), testing::StartsWith("id: 11\ndata: {\"revision\":11,\"changes\":[{"));
  EXPECT_EQ(wanted(asked()).from, revision_t{12});

  http_client other{gateway->port()};
  other.send(get("/metrics"));
  const auto metrics = other.receive();
  EXPECT_THAT(metrics->body, HasSubstr("troupe_http_watch_streams 1"));
  EXPECT_THAT(metrics->body, HasSubstr("troupe_http_watch_events_total 1"));
  EXPECT_THAT(metrics->body, HasSubstr("troupe_http_in_flight 1")) << "that is the request for the metrics";
}

TEST_F(http_watch_test, resumes_after_the_last_event) {
  start();
  http_client client{gateway->port()};
  client.send("GET /v1/watch?prefix=hold&from_revision=3 HTTP/1.1\r\nHost: t\r\nLast-Event-ID: 41\r\n\r\n");
  EXPECT_EQ(wanted(asked()).from, revision_t{42});
}

TEST_F(http_watch_test, waits_until_the_client_has_read) {
  start();
  http_client client{gateway->port()};
  const std::string huge(40 * 1024 * 1024, 'h'); // far more than the buffers of the system can hold
  answer(open(client), put_at(11, huge));
  http_client other{gateway->port()};
  for (int i = 0; i < 20; ++i) {
    other.send(get("/v1/kv/absent"));
    EXPECT_EQ(other.receive()->status, 404u);
  }
  {
    std::lock_guard lock{log->mutex};
    EXPECT_TRUE(log->held.empty());
  }
  EXPECT_THAT(*client.receive_chunk(), HasSubstr(huge));
  EXPECT_EQ(wanted(asked()).from, revision_t{12});
}

TEST_F(http_watch_test, refuses_before_the_stream_begins) {
  start();
  http_client client{gateway->port()};
  client.send(get(target));
  answer(asked(), watch_result{watch_outcome::compacted, revision_t{40}, nullptr, {}});
  const auto gone = client.receive();
  EXPECT_EQ(gone->status, 410u);
  EXPECT_THAT(gone->body, HasSubstr("\"revision\":40"));
  client.send(get(target));
  answer(asked(), refusal{refusal_kind::no_leader, 100, "none"});
  EXPECT_EQ(client.receive()->status, 503u);
  client.send("HEAD /v1/watch?prefix=hold HTTP/1.1\r\nHost: t\r\n\r\n" + get("/healthz"));
  answer(asked(), quiet(10));
  EXPECT_EQ(client.receive(true)->status, 200u);
  EXPECT_EQ(client.receive()->status, 200u);
}

TEST_F(http_watch_test, a_reconnection_that_is_refused_for_now_is_told_to_retry) {
  start();
  using enum refusal_kind;
  for (const auto kind : {no_leader, overloaded, stopping, not_ready, timed_out}) {
    http_client client{gateway->port()};
    client.send(reconnection());
    answer(asked(), refusal{kind, 2'500, "two\nlines"});
    expect_retry(client, kind == timed_out ? "1000" : "3000", "lines");
  }
}

TEST_F(http_watch_test, a_reconnection_beyond_the_limits_is_told_to_retry) {
  settings.connections = 2;
  settings.requests_in_flight = 1;
  limits.linger_timeout = 10s;
  start();
  http_client busy{gateway->port()};
  busy.send(get("/v1/kv/hold"));
  asked();
  http_client second{gateway->port()};
  http_client third{gateway->port()};
  third.send(reconnection());
  expect_retry(third, "1000", "too many connections");
  second.send(reconnection());
  expect_retry(second, "1000", "too many requests");
}

TEST_F(http_watch_test, other_requests_and_lasting_refusals_keep_their_status) {
  start();
  http_client client{gateway->port()};
  for (const auto& other :
       {reconnection(target, "Last-Event-ID: 41"), reconnection(target, "Accept: text/event-stream"),
        reconnection("/v1/watch?prefix=hold&wait=1s"), reconnection("/v1/kv/hold")}) {
    client.send(other);
    answer(asked(), refusal{refusal_kind::no_leader, 100, "none"});
    EXPECT_EQ(client.receive()->status, 503u) << other;
  }
  client.send(reconnection());
  answer(asked(), refusal{refusal_kind::forbidden, 0, "no"});
  EXPECT_EQ(client.receive()->status, 403u);
  client.send(reconnection());
  answer(asked(), watch_result{watch_outcome::compacted, revision_t{50}, nullptr, {}});
  EXPECT_EQ(client.receive()->status, 410u);
}

TEST_F(http_watch_test, a_client_that_goes_costs_no_further_request) {
  start();
  std::optional<http_client> client{gateway->port()};
  const auto waiting = open(*client);
  client.reset();
  http_client other{gateway->port()};
  for (std::string metrics; metrics.find("troupe_http_watch_streams 0") == std::string::npos;) {
    other.send(get("/metrics"));
    metrics = other.receive()->body;
  }
  answer(waiting, put_at(11, "x"));
  other.send(get("/v1/kv/absent"));
  EXPECT_EQ(other.receive()->status, 404u);
  std::lock_guard lock{log->mutex};
  EXPECT_TRUE(log->held.empty());
}

TEST_F(http_watch_test, a_long_poll_ends_when_its_client_goes) {
  start();
  const std::string poll =
      "GET /v1/watch?prefix=hold&wait=10m HTTP/1.1\r\nHost: t\r\nConnection: close\r\n\r\n";
  http_client stays{gateway->port()};
  stays.send(poll);
  const auto waiting = asked();
  http_client goes{gateway->port()};
  goes.send(poll);
  goes.finish_sending();
  EXPECT_EQ(goes.receive()->status, 408u);
  answer(waiting, quiet(10));
  EXPECT_EQ(stays.receive()->status, 200u);
}

TEST_F(http_watch_test, streams_end_when_the_gateway_stops) {
  start();
  http_client client{gateway->port()};
  open(client);
  EXPECT_LT(stop(), 2s);
  EXPECT_EQ(client.receive_chunk(), "");
  EXPECT_TRUE(client.ended());
}

} // namespace
} // namespace troupe::net::http_watch_tests
