// The server with hostile and slow clients: limits, time-outs, invalid requests.

#include "tests/net/http_server_fixture.hpp"
#include "tests/seed.hpp"

#include <random>

namespace troupe::net::http_server_limits_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;

class http_server_limits_test : public http_server_test {};

TEST_P(http_server_limits_test, refuses_large_headers_and_bodies) {
  server_limits limits;
  limits.header_bytes_max = 2'000;
  limits.body_bytes_max = 5'000;
  start(limits);
  EXPECT_EQ(refusal_of("GET /" + std::string(3'000, 'a')), 431u);
  EXPECT_EQ(refusal_of("GET / HTTP/1.1\r\nHost: t\r\nX: " + std::string(3'000, 'a')), 431u);
  std::string many = "GET / HTTP/1.1\r\nHost: t\r\n";
  for (int i = 0; i < 300; ++i)
    many += "X" + std::to_string(i) + ": y\r\n";
  EXPECT_EQ(refusal_of(many), 431u);
  EXPECT_EQ(refusal_of("PUT / HTTP/1.1\r\nHost: t\r\nContent-Length: 5001\r\n\r\n"), 413u);
  EXPECT_EQ(refusal_of("PUT / HTTP/1.1\r\nHost: t\r\nContent-Length: 5001\r\n\r\n" + std::string(5'001, 'x')),
            413u);
  std::string chunks = "PUT / HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (int i = 0; i < 6; ++i)
    chunks += "3e8\r\n" + std::string(1'000, 'x') + "\r\n";
  EXPECT_EQ(refusal_of(chunks), 413u);
  EXPECT_EQ(refusal_of("PUT / HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\n\r\n1;" +
                       std::string(9'000, 'x')),
            400u);
  http_client client{address()};
  client.send(put("/k", std::string(5'000, 'x')));
  EXPECT_EQ(client.receive()->status, 200u);
}

TEST_P(http_server_limits_test, refuses_a_large_header_that_arrives_line_by_line) {
  server_limits limits;
  limits.header_bytes_max = 2'000;
  start(limits);
  http_client client{address()};
  client.send("GET / HTTP/1.1\r\nHost: t\r\n");
  for (int i = 0; i < 300 && client.send("X: yyyyyyyyyyyyyyyy\r\n"); ++i)
    on_server([] {});
  EXPECT_TRUE(client.ended());
  EXPECT_EQ(counters().bad, 1u);
}

TEST_P(http_server_limits_test, refuses_invalid_requests) {
  start();
  for (std::string bytes :
       {"\x16\x03\x01\x02\x01\x01\x01\xfc garbage\r\n\r\n", "GET\r\n\r\n", "GET / HTTP/2.0\r\n\r\n",
        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "GET / HTTP/1.1\r\n\r\n",
        "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", "GET / HTTP/1.1\r\nHost: t\r\nBad Name: x\r\n\r\n",
        "GET / HTTP/1.1\nHost: t\n\n", "PUT / HTTP/1.1\r\nHost: t\r\nContent-Length: -1\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: t\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: t\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n",
        "PUT / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\nContent-Length: 1\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n\r\n"})
    EXPECT_EQ(refusal_of(bytes), 400u) << bytes;
  EXPECT_EQ(refusal_of("PUT / HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: gzip\r\n\r\n"), 501u);
  EXPECT_EQ(refusal_of("PUT / HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: gzip, chunked\r\n\r\n"), 501u);
  // A valid request before the invalid one is answered first.
  http_client client{address()};
  client.send(get("/hold/1") + "rubbish\r\n\r\n");
  auto held = handler.take(1);
  answer(held[0]);
  EXPECT_EQ(client.receive()->body, "/hold/1");
  EXPECT_EQ(client.receive()->status, 400u);
  EXPECT_TRUE(client.ended());
}

TEST_P(http_server_limits_test, closes_slow_and_idle_connections) {
  server_limits limits;
  limits.header_timeout = 200ms;
  limits.body_timeout = 200ms;
  limits.slowest_pace = 1'000'000;
  limits.idle_timeout = 200ms;
  start(limits);
  http_client idle{address()};
  EXPECT_TRUE(idle.ended());
  EXPECT_EQ(refusal_of("GET / HT"), 408u);
  EXPECT_EQ(refusal_of("PUT / HTTP/1.1\r\nHost: t\r\nContent-Length: 10\r\n\r\nhalf"), 408u);
  EXPECT_EQ(counters().timed_out, 3u);
  // A connection that waits for a response is not idle.
  http_client patient{address()};
  patient.send(get("/hold/1"));
  auto held = handler.take(1);
  http_client other{address()};
  EXPECT_TRUE(other.ended());
  answer(held[0]);
  EXPECT_EQ(patient.receive()->body, "/hold/1");
}

TEST_P(http_server_limits_test, closes_a_connection_whose_client_does_not_read) {
  server_limits limits;
  limits.write_timeout = 50ms;
  limits.slowest_pace = 1'000'000'000;
  start(limits);
  http_client client{address()};
  client.shrink_receive_buffer();
  std::string all;
  for (int i = 0; i < 4; ++i)
    all += get("/large");
  client.send(all);
  EXPECT_TRUE(
      eventually([](const server_counters& now) { return now.timed_out == 1 && now.connections == 0; }));
}

TEST_P(http_server_limits_test, refuses_connections_beyond_the_limit) {
  budget->connections_max = 200;
  start();
  std::vector<std::unique_ptr<http_client>> clients;
  for (int i = 0; i < 200; ++i) {
    clients.push_back(std::make_unique<http_client>(address()));
    clients.back()->send(get("/a"));
  }
  for (auto& client : clients)
    EXPECT_EQ(client->receive()->status, 200u);
  {
    http_client extra{address()};
    const auto refused = extra.receive();
    ASSERT_TRUE(refused);
    EXPECT_EQ(refused->status, 503u);
    EXPECT_THAT(refused->head, HasSubstr("Retry-After: 1\r\n"));
    EXPECT_TRUE(extra.ended());
  }
  clients.resize(100);
  ASSERT_TRUE(eventually([](const server_counters& now) { return now.connections == 100; }));
  http_client late{address()};
  late.send(get("/b"));
  EXPECT_EQ(late.receive()->status, 200u);
}

TEST_P(http_server_limits_test, refuses_requests_beyond_the_limits) {
  budget->in_flight_max = 2;
  budget->memory.max = 10'000;
  start();
  http_client client{address()};
  client.send(get("/hold/1") + get("/hold/2") + get("/3") + get("/4"));
  auto held = handler.take(2);
  answer(held[0]);
  answer(held[1]);
  EXPECT_EQ(client.receive()->body, "/hold/1");
  EXPECT_EQ(client.receive()->body, "/hold/2");
  for (int i = 0; i < 2; ++i) {
    const auto refused = client.receive();
    EXPECT_EQ(refused->status, 503u);
    EXPECT_THAT(refused->head, HasSubstr("Retry-After: 1\r\n"));
  }
  EXPECT_EQ(counters().overloaded, 2u);
  client.send(put("/hold/5", std::string(6'000, 'x')));
  held = handler.take(1);
  EXPECT_EQ(refusal_of(put("/6", std::string(6'000, 'x'))), 503u);
  answer(held[0]);
  EXPECT_EQ(client.receive()->status, 200u);
  client.send(put("/7", std::string(9'000, 'x')));
  EXPECT_EQ(client.receive()->status, 200u);
}

TEST_P(http_server_limits_test, stops_reading_while_responses_are_unwritten) {
  server_limits limits;
  limits.unwritten_bytes_max = 1'000'000;
  start(limits);
  http_client client{address()};
  constexpr int count = 6; // far more than the buffers of the kernel can hold
  std::string all;
  for (int i = 0; i < count; ++i)
    all += get("/large");
  client.send(all);
  // One response exceeds the limit, so the server reads the next request only after it has written the
  // response.
  EXPECT_TRUE(eventually([](const server_counters& now) { return now.memory_bytes > 0; }));
  for (int i = 0; i < count; ++i) {
    EXPECT_LE(counters().memory_bytes, handler.large.size());
    const auto answered = client.receive();
    ASSERT_TRUE(answered);
    EXPECT_EQ(answered->body.size(), handler.large.size());
  }
  EXPECT_TRUE(eventually([](const server_counters& now) { return now.memory_bytes == 0; }));
}

TEST_P(http_server_limits_test, repeats_the_requests_whose_responses_found_no_room) {
  start();
  http_client client{address()};
  constexpr std::size_t count = 8;
  std::string all;
  for (std::size_t i = 0; i < count; ++i)
    all += get("/hold" + std::to_string(i));
  client.send(all);
  const auto complete = [&](const auto& held) {
    on_server([&] {
      for (const auto& one : held)
        server->complete(one.second, {200, "text/plain", {}, handler.large});
    });
  };
  complete(handler.take(count));
  for (std::size_t i = 0; i < count; ++i) {
    if (i > 0) {
      const auto again = handler.take(1);
      ASSERT_EQ(again.size(), 1U);
      EXPECT_EQ(again.front().first, "/hold" + std::to_string(i));
      complete(again);
    }
    EXPECT_LE(counters().memory_bytes, handler.large.size());
    EXPECT_EQ(client.receive().value().body.size(), handler.large.size());
  }
  EXPECT_EQ(counters().in_flight, 0U);
}

TEST_P(http_server_limits_test, refuses_large_bodies_and_responses_while_the_memory_is_full) {
  budget->memory.max = 6 * 1024 * 1024;
  start();
  {
    http_client slow{address()};
    slow.shrink_receive_buffer();
    slow.send(get("/large"));
    ASSERT_TRUE(eventually([](const server_counters& now) { return now.memory_bytes > 0; }));
    bool fits = true;
    on_server([&] { fits = budget->memory.can_hold(memory_budget::small_answer + 1); });
    EXPECT_FALSE(fits);
    EXPECT_EQ(refusal_of(put("/a", std::string(memory_budget::small_request + 1, 'x'))), 503u);
    http_client other{address()};
    other.send(put("/a", "x"));
    EXPECT_EQ(other.receive()->status, 200u) << "small requests and responses are always possible";
  }
  EXPECT_TRUE(eventually([](const server_counters& now) { return now.memory_bytes == 0; }))
      << "the memory of a closed connection is released";
  http_client late{address()};
  late.send(put("/a", "x"));
  EXPECT_EQ(late.receive()->status, 200u);
}

/// After mutated requests the server answers or closes the connection, and continues to serve others.
TEST_P(http_server_limits_test, survives_random_bytes) {
  std::mt19937_64 random{test_seed()};
  server_limits limits;
  limits.header_timeout = limits.body_timeout = limits.idle_timeout = limits.linger_timeout = 20ms;
  limits.header_bytes_max = 1'000;
  limits.body_bytes_max = 2'000;
  start(limits);
  const std::vector<std::string> seeds{
      get("/a") + put("/b", "hello") + get("/c"),
      "POST /c HTTP/1.1\r\nHost: t\r\nTransfer-Encoding: chunked\r\nExpect: "
      "100-continue\r\n\r\n5;a=\"b\"\r\nhello\r\n0\r\nA: b\r\n\r\n",
      "PUT /d HTTP/1.0\r\nConnection: keep-alive\r\nContent-Length: 4, 4\r\nIf-Match: \"1\"\r\n\r\nabcd" +
          get("/e")};
  for (int round = 0; round < 400; ++round) {
    std::string bytes = seeds[random() % seeds.size()];
    for (auto changes = random() % 6; changes > 0; --changes) {
      const auto place = random() % bytes.size();
      switch (random() % 4) {
      case 0: bytes[place] = static_cast<char>(random()); break;
      case 1: bytes.erase(place, 1 + random() % 8); break;
      case 2: bytes.insert(place, bytes.substr(random() % bytes.size(), random() % 40)); break;
      default: bytes.insert(place, std::string(1 + random() % 3, "\r\n :;,0"[random() % 7]));
      }
      if (bytes.empty()) bytes = "x";
    }
    http_client client{address()};
    const auto cut = random() % (bytes.size() + 1);
    client.send(std::string_view{bytes}.substr(0, cut));
    client.send(std::string_view{bytes}.substr(cut));
    if (random() % 2) client.finish_sending();
    if (random() % 4) {
      ASSERT_TRUE(client.ended()) << bytes;
    }
  }
  // On a busy machine the short time-outs cut a good client too.
  std::string body;
  for (int attempt = 0; attempt < 100 && body.empty(); ++attempt) {
    http_client client{address()};
    client.send(get("/alive"));
    if (const auto answer = client.receive()) body = answer->body;
  }
  EXPECT_EQ(body, "/alive ");
  EXPECT_TRUE(
      eventually([](const server_counters& now) { return now.in_flight == 0 && now.connections == 0; }));
}

INSTANTIATE_TEST_SUITE_P(, http_server_limits_test, ::testing::Values(scheme::http, scheme::https),
                         scheme_name);

} // namespace
} // namespace troupe::net::http_server_limits_tests
