// The server over real sockets: pipelining, persistent and half-closed connections, draining.

#include "tests/net/http_server_fixture.hpp"

namespace troupe::net::http_server_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;

TEST_P(http_server_test, serves_many_requests_on_one_connection) {
  start();
  http_client client{address()};
  for (int i = 0; i < 100; ++i) {
    client.send(put("/k" + std::to_string(i), "body"));
    const auto response = client.receive();
    ASSERT_TRUE(response);
    EXPECT_EQ(response->status, 200u);
    EXPECT_EQ(response->body, "/k" + std::to_string(i) + " body");
    EXPECT_THAT(response->head, HasSubstr("\r\nDate: "));
    EXPECT_THAT(response->head, HasSubstr("\r\nCache-Control: no-store\r\n"));
  }
  EXPECT_EQ(counters().accepted, 1u);
}

TEST_P(http_server_test, acknowledges_a_part_of_a_request_at_once) {
  start();
  http_client client{address()};
  const auto request = put("/k", "body");
  // Linux begins to delay acknowledgements after the first answers.
  for (std::size_t i = 0; i < 2 * request.size(); ++i) {
    const auto cut = 1 + i % (request.size() - 1);
    client.send(request.substr(0, cut));
    for (int turn = 0; turn < 3; ++turn) // of the event loop, which has read the part then
      on_server([] {});
    ASSERT_EQ(client.unacknowledged(), 0) << "request " << i;
    client.send(request.substr(cut));
    ASSERT_EQ(client.receive()->body, "/k body");
  }
}

TEST_P(http_server_test, answers_pipelined_requests_in_order) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") + get("/fast") + get("/hold/2") + get("/hold/3"));
  auto held = handler.take(3);
  ASSERT_EQ(held.size(), 3u);
  answer(held[2]);
  answer(held[1]);
  answer(held[0]);
  for (auto expected : {"/hold/1", "/fast ", "/hold/2", "/hold/3"})
    EXPECT_EQ(client.receive()->body, expected);
}

TEST_P(http_server_test, runs_only_safe_requests_in_parallel) {
  start();
  http_client client{address()};
  const auto other = [](std::string line, std::string headers = {}) {
    return line + " HTTP/1.1\r\nHost: t\r\n" + headers + "\r\n";
  };
  client.send(get("/hold/1") + get("/hold/2") + put("/hold/3", "x") + other("POST /hold/4") + get("/hold/5") +
              get("/hold/6") + other("DELETE /hold/7", "Connection: close\r\n"));
  client.finish_sending();
  for (const std::size_t together : {2, 1, 1, 2, 1}) {
    auto held = handler.take(together);
    ASSERT_EQ(held.size(), together);
    for (; !held.empty(); held.pop_back()) {
      EXPECT_EQ(counters().in_flight, held.size());
      answer(held.back());
    }
  }
  for (int i = 1; i <= 7; ++i)
    EXPECT_EQ(client.receive()->body, "/hold/" + std::to_string(i));
  EXPECT_TRUE(client.ended());
}

TEST_P(http_server_test, a_request_that_waits_for_its_turn_is_not_late) {
  server_limits limits;
  limits.header_timeout = limits.body_timeout = limits.idle_timeout = 1s;
  start(limits);
  http_client client{address()};
  client.send(get("/hold/1") + put("/a", "x"));
  const auto held = handler.take(1);
  EXPECT_TRUE(http_client{address()}.ended()) << "the time-outs have passed";
  answer(held[0]);
  EXPECT_EQ(client.receive()->body, "/hold/1");
  EXPECT_EQ(client.receive()->body, "/a x");
}

TEST_P(http_server_test, a_request_that_waits_for_its_turn_is_dropped_by_a_drain) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") + put("/hold/2", "x"));
  const auto held = handler.take(1);
  ASSERT_TRUE(eventually([](const server_counters& now) { return now.memory_bytes == 1; }));
  on_server([this] { server->drain(); });
  answer(held[0]);
  EXPECT_THAT(client.receive()->head, HasSubstr("Connection: close\r\n"));
  EXPECT_TRUE(client.ended());
  EXPECT_EQ(counters().in_flight, 0u);
  EXPECT_EQ(counters().memory_bytes, 0u);
}

TEST_P(http_server_test, stops_reading_when_the_pipeline_is_full) {
  server_limits limits;
  limits.pipeline_max = 4;
  start(limits);
  http_client client{address()};
  std::string all;
  for (int i = 0; i < 10; ++i)
    all += get("/hold/" + std::to_string(i));
  client.send(all);
  auto held = handler.take(4);
  EXPECT_EQ(counters().in_flight, 4u);
  std::size_t answered = 0;
  while (answered < 10) {
    for (auto& one : held)
      answer(one);
    for (std::size_t i = 0; i < held.size(); ++i)
      EXPECT_EQ(client.receive()->body, "/hold/" + std::to_string(answered++));
    held = answered < 10 ? handler.take(std::min<std::size_t>(4, 10 - answered)) : decltype(held){};
    EXPECT_LE(held.size(), 4u);
  }
}

TEST_P(http_server_test, parses_requests_in_pieces_of_any_size) {
  start();
  http_client client{address()};
  for (char c : put("/slowly", "abc"))
    client.send({&c, 1});
  EXPECT_EQ(client.receive()->body, "/slowly abc");
  const std::string chunked = "POST /c HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\n\r\n"
                              "3;ext=1\r\nabc\r\n2\r\nde\r\n0\r\nTrailer: x\r\n\r\n";
  for (char c : chunked)
    client.send({&c, 1});
  EXPECT_EQ(client.receive()->body, "/c abcde");
  client.send(chunked + get("/next"));
  EXPECT_EQ(client.receive()->body, "/c abcde");
  EXPECT_EQ(client.receive()->body, "/next ");
}

TEST_P(http_server_test, serves_head_and_http_1_0_and_connection_close) {
  start();
  http_client client{address()};
  client.send("HEAD /large HTTP/1.1\r\nHost: t\r\n\r\n" + get("/after"));
  const auto head = client.receive(true);
  EXPECT_THAT(head->head, HasSubstr("Content-Length: 8388608\r\n"));
  EXPECT_EQ(client.receive()->body, "/after ");
  client.send("GET /old HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
  EXPECT_THAT(client.receive()->head, HasSubstr("Connection: keep-alive\r\n"));
  client.send("GET /last HTTP/1.1\r\nHost: t\r\nConnection: close\r\n\r\n" + get("/never"));
  EXPECT_THAT(client.receive()->head, HasSubstr("Connection: close\r\n"));
  EXPECT_TRUE(client.ended());
  http_client old{address()};
  old.send("GET / HTTP/1.0\r\n\r\n");
  EXPECT_EQ(old.receive()->body, "/ ");
  EXPECT_TRUE(old.ended());
}

TEST_P(http_server_test, answers_a_client_that_has_closed_its_sending_side) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") + "GET /half");
  client.finish_sending();
  auto held = handler.take(1);
  answer(held[0]);
  EXPECT_EQ(client.receive()->body, "/hold/1");
  EXPECT_TRUE(client.ended());
}

// In the next three the client acts on the thread of the server, so that one event reports all of it.

TEST_P(http_server_test, notices_an_end_that_arrives_with_a_request) {
  start();
  http_client client{address()};
  client.send(get("/a"));
  ASSERT_TRUE(client.receive());
  on_server([&] {
    client.send(get("/b"));
    client.finish_sending();
  });
  EXPECT_EQ(client.receive().value().body, "/b ");
  EXPECT_TRUE(client.ended());
}

TEST_P(http_server_test, notices_a_reset_that_arrives_with_a_request) {
  start();
  std::optional<http_client> client{address()};
  client->send(get("/hold/1"));
  answer(handler.take(1).at(0));
  ASSERT_TRUE(eventually([](auto now) { return now.memory_bytes == 0; })) << "the response is written";
  on_server([&] {
    client->send(get("/hold/2"));
    client.reset(); // with an unread response
  });
  EXPECT_TRUE(eventually([](auto now) { return now.connections == 0; }));
}

TEST_P(http_server_test, reads_on_after_a_read_that_fills_its_buffer) {
  start();
  for (const std::size_t bytes : {16'383, 16'384, 16'385, 32'768, 40'000}) {
    const std::string body(bytes - put("/a", std::string(10'000, 'b')).size() + 10'000, 'b');
    http_client client{address()};
    on_server([&] { client.send(put("/a", body)); });
    EXPECT_EQ(client.receive().value().body, "/a " + body) << bytes;
  }
}

TEST_P(http_server_test, sends_100_continue_in_order) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") +
              "PUT /k HTTP/1.1\r\nHost: t\r\nContent-Length: 3\r\nExpect: 100-Continue\r\n\r\n");
  auto held = handler.take(1);
  answer(held[0]);
  EXPECT_EQ(client.receive()->body, "/hold/1");
  EXPECT_EQ(client.receive(true)->status, 100u);
  client.send("abc");
  EXPECT_EQ(client.receive()->body, "/k abc");
  EXPECT_EQ(refusal_of("PUT /k HTTP/1.1\r\nHost: t\r\nContent-Length: 3\r\nExpect: tea\r\n\r\n"), 417u);
}

TEST_P(http_server_test, sends_large_values) {
  start();
  http_client client{address()};
  client.send(get("/small") + get("/large") + get("/small") + get("/large"));
  EXPECT_EQ(client.receive()->body, "/small ");
  EXPECT_EQ(client.receive()->body, handler.large.view());
  EXPECT_EQ(client.receive()->body, "/small ");
  EXPECT_EQ(client.receive()->body, handler.large.view());
}

TEST_P(http_server_test, drops_responses_for_closed_connections) {
  start();
  std::vector<std::pair<std::string, request_token>> held;
  {
    http_client client{address()};
    client.send(get("/hold/1"));
    held = handler.take(1);
    client.send("rubbish\r\n\r\n"); // the server reads it and notices that the connection has ended
  }
  answer(held[0]);
  ASSERT_TRUE(
      eventually([](const server_counters& now) { return now.connections == 0 && now.in_flight == 0; }));
  http_client next{address()}; // uses the same entry of the table
  next.send(get("/hold/2"));
  held = handler.take(1);
  answer(held[0]);
  EXPECT_EQ(next.receive()->body, "/hold/2");
}

TEST_P(http_server_test, drains) {
  start();
  http_client idle{address()};
  http_client busy{address()};
  idle.send(get("/a"));
  EXPECT_TRUE(idle.receive());
  busy.send(get("/hold/1"));
  auto held = handler.take(1);
  on_server([this] { server->drain(); });
  EXPECT_TRUE(idle.ended());
  EXPECT_THROW(http_client{address()}, std::runtime_error);
  answer(held[0]);
  const auto last = busy.receive();
  EXPECT_EQ(last->body, "/hold/1");
  EXPECT_THAT(last->head, HasSubstr("Connection: close\r\n"));
  EXPECT_TRUE(busy.ended());
  EXPECT_TRUE(eventually([](const server_counters& now) { return now.connections == 0; }));
}

// Handlers in the queue of a stopped event loop run after its restart, when the old server has been
// destroyed.
TEST_P(http_server_test, queued_handlers_do_not_use_a_destroyed_server) {
  start();
  http_client client{address()};
  client.send(get("/hold/1"));
  auto held = handler.take(1);
  on_server([&] {
    server->complete(held[0].second, {200, "text/plain", {}, held[0].first}); // its write is queued
    context.stop();
  });
  thread.join();
  server.reset();
  EXPECT_TRUE(client.ended());
  work.reset();
  context.restart();
  EXPECT_GT(context.run(), 0u);
}

TEST_P(http_server_test, reports_why_it_cannot_listen) {
  start();
  const auto second = http_server::listen(context, handler, "127.0.0.1", server->port(), {}, budget);
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, errc::locked);
  EXPECT_EQ(second.error().detail,
            "the HTTP address 127.0.0.1:" + std::to_string(server->port()) + " is in use by another process");
  const auto unknown = http_server::listen(context, handler, "no.such.host.invalid", 0, {}, budget);
  ASSERT_FALSE(unknown);
  EXPECT_NE(unknown.error().code, errc::locked) << "which one depends on the name server";
  EXPECT_EQ(http_server::listen(context, handler, "192.0.2.1", 0, {}, budget).error().code,
            errc::unavailable);
}

INSTANTIATE_TEST_SUITE_P(, http_server_test, ::testing::Values(scheme::http, scheme::https), scheme_name);

} // namespace
} // namespace troupe::net::http_server_tests
