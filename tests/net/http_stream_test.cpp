// Responses that go on without a known length: parts, slow and absent clients, old clients, draining.

#include "tests/net/http_server_fixture.hpp"

#include <atomic>
#include <cstdlib>
#include <malloc.h>
#include <new>

namespace {

/// Bytes that the program has allocated and not released.
std::atomic<std::size_t> allocated{0};

} // namespace

// Replace those of the whole test program. The compiler must not look into them: it would complain about
// free().
[[gnu::noinline]] void* operator new(std::size_t size) {
  void* found = std::malloc(size);
  if (!found) throw std::bad_alloc{};
  allocated += malloc_usable_size(found);
  return found;
}
[[gnu::noinline]] void operator delete(void* gone) noexcept {
  if (gone) allocated -= malloc_usable_size(gone);
  std::free(gone);
}
void operator delete(void* gone, std::size_t) noexcept {
  operator delete(gone);
}

namespace troupe::net::http_stream_tests {
namespace {

using namespace test;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::uint64_t id = 7; ///< of the stream in tests that have only one
/// Far more than the buffers of the system can hold.
const std::string huge(40 * 1024 * 1024, 'h');

class http_stream_test : public http_server_test {
protected:
  bool begin(request_token token, std::string part, std::uint64_t stream = id) {
    bool open = false;
    on_server([&] { open = server->begin_stream(token, {200, "text/event-stream", {}, part}, stream); });
    return open;
  }
  /// Sends a request, answers it with a stream, and returns the token of that.
  request_token open(http_client& client, std::string_view target = "/hold/1") {
    client.send(get(target));
    const auto token = handler.take(1).at(0).second;
    EXPECT_TRUE(begin(token, "first"));
    EXPECT_EQ(client.receive()->status, 200u);
    EXPECT_EQ(client.receive_chunk(), "first");
    EXPECT_EQ(handler.next(handler.taken), id);
    return token;
  }
  void write(request_token token, std::string part) {
    on_server([&] { server->stream(token, std::move(part)); });
  }
  void end(request_token token, std::string part = {}) {
    on_server([&] { server->end_stream(token, std::move(part)); });
  }
};

TEST_P(http_stream_test, sends_each_part_as_a_chunk) {
  start();
  http_client client{address()};
  client.send(get("/hold/1"));
  const auto token = handler.take(1).at(0).second;
  EXPECT_EQ(counters().in_flight, 1u);
  EXPECT_TRUE(begin(token, {}));
  const auto head = client.receive();
  EXPECT_EQ(head->status, 200u);
  EXPECT_THAT(head->head, HasSubstr("\r\nContent-Type: text/event-stream\r\n"));
  EXPECT_THAT(head->head, HasSubstr("\r\nTransfer-Encoding: chunked\r\n"));
  EXPECT_THAT(head->head, Not(HasSubstr("Content-Length")));
  EXPECT_EQ(counters().in_flight, 0u);
  EXPECT_EQ(counters().streams, 1u);
  const std::string large(300'000, 'x');
  for (const std::string& part : {std::string{"one"}, large, std::string{"three"}}) {
    EXPECT_EQ(handler.next(handler.taken), id);
    write(token, part);
    EXPECT_EQ(client.receive_chunk(), part);
  }
  EXPECT_EQ(handler.next(handler.taken), id);
  end(token, "last");
  EXPECT_EQ(client.receive_chunk(), "last");
  EXPECT_EQ(client.receive_chunk(), "");
  EXPECT_EQ(counters().streams, 0u);
  client.send(get("/next"));
  EXPECT_EQ(client.receive()->body, "/next ");
  open(client); // a second stream on the same connection
  EXPECT_TRUE(handler.ended.empty());
}

TEST_P(http_stream_test, requests_behind_a_stream_wait) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") + get("/a"));
  const auto token = handler.take(1).at(0).second;
  EXPECT_TRUE(begin(token, "first"));
  EXPECT_EQ(client.receive()->status, 200u);
  EXPECT_EQ(client.receive_chunk(), "first");
  EXPECT_EQ(handler.next(handler.taken), id);
  client.send(get("/b") + "GET /c HT");
  write(token, "second");
  EXPECT_EQ(client.receive_chunk(), "second");
  EXPECT_EQ(handler.next(handler.taken), id);
  end(token);
  EXPECT_EQ(client.receive_chunk(), "");
  EXPECT_EQ(client.receive()->body, "/a ");
  EXPECT_EQ(client.receive()->body, "/b ");
  client.send("TP/1.1\r\nHost: t\r\n\r\n");
  EXPECT_EQ(client.receive()->body, "/c ");
}

TEST_P(http_stream_test, a_stream_waits_for_the_answers_before_it) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") + get("/hold/2"));
  const auto held = handler.take(2);
  EXPECT_TRUE(begin(held[1].second, "first"));
  EXPECT_TRUE(handler.taken.empty());
  answer(held[0]);
  EXPECT_EQ(client.receive()->body, "/hold/1");
  EXPECT_EQ(client.receive()->status, 200u);
  EXPECT_EQ(client.receive_chunk(), "first");
  EXPECT_EQ(handler.next(handler.taken), id);
}

TEST_P(http_stream_test, streams_follow_each_other) {
  start();
  http_client client{address()};
  client.send(get("/hold/1") + get("/hold/2"));
  for (auto& [target, token] : handler.take(2)) {
    EXPECT_TRUE(begin(token, target));
    EXPECT_EQ(client.receive()->status, 200u);
    EXPECT_EQ(client.receive_chunk(), target);
    EXPECT_EQ(handler.next(handler.taken), id);
    write(token, "more");
    EXPECT_EQ(client.receive_chunk(), "more");
    EXPECT_EQ(handler.next(handler.taken), id);
    end(token);
    EXPECT_EQ(client.receive_chunk(), "");
    // The server has noticed that the end is written, and reads again.
    for (int turn = 0; turn < 10; ++turn)
      on_server([] {});
  }
  client.send(get("/next"));
  EXPECT_EQ(client.receive()->body, "/next ");
}

TEST_P(http_stream_test, serves_http_1_0_and_connection_close_and_head) {
  start();
  http_client old{address()};
  old.send("GET /hold/1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
  auto token = handler.take(1).at(0).second;
  EXPECT_TRUE(begin(token, "first,"));
  const auto head = old.receive();
  EXPECT_THAT(head->head, HasSubstr("\r\nConnection: close\r\n"));
  EXPECT_THAT(head->head, Not(HasSubstr("Transfer-Encoding")));
  handler.next(handler.taken);
  end(token, "last");
  EXPECT_EQ(old.receive_rest(), "first,last");

  http_client closing{address()};
  closing.send("GET /hold/1 HTTP/1.1\r\nHost: t\r\nConnection: close\r\n\r\n");
  token = handler.take(1).at(0).second;
  EXPECT_TRUE(begin(token, "first"));
  EXPECT_THAT(closing.receive()->head, HasSubstr("\r\nConnection: close\r\n"));
  handler.next(handler.taken);
  end(token);
  EXPECT_EQ(closing.receive_chunk(), "first");
  EXPECT_EQ(closing.receive_chunk(), "");
  EXPECT_TRUE(closing.ended());

  http_client curious{address()};
  curious.send("HEAD /hold/1 HTTP/1.1\r\nHost: t\r\n\r\n" + get("/after"));
  EXPECT_FALSE(begin(handler.take(1).at(0).second, "first"));
  EXPECT_THAT(curious.receive(true)->head, HasSubstr("\r\nTransfer-Encoding: chunked\r\n"));
  EXPECT_EQ(curious.receive()->body, "/after ");
}

TEST_P(http_stream_test, a_client_that_reads_slowly_gets_no_further_part) {
  start();
  http_client client{address()};
  const auto token = open(client);
  on_server([&] {
    EXPECT_EQ(server->counters().memory_bytes, 0u);
    const auto shared = budget->share(std::string{huge});
    server->stream(token, http_body{shared});
    EXPECT_EQ(server->counters().memory_bytes, huge.size());
  });
  for (int turn = 0; turn < 100; ++turn)
    on_server([&] { EXPECT_TRUE(handler.taken.empty()); });
  EXPECT_EQ(client.receive_chunk(), huge);
  EXPECT_EQ(handler.next(handler.taken), id);
  EXPECT_EQ(counters().memory_bytes, 0u);
}

TEST_P(http_stream_test, notices_that_the_client_has_gone) {
  start();
  std::optional<http_client> client{address()};
  open(*client);
  client.reset();
  EXPECT_EQ(handler.next(handler.ended), id);
  EXPECT_TRUE(eventually([](const server_counters& now) { return now.connections + now.streams == 0; }));

  client.emplace(address());
  client->send(get("/hold/1"));
  const auto token = handler.take(1).at(0).second;
  client.reset();
  // The connection ends when its response cannot be written, or before.
  if (begin(token, "first")) {
    EXPECT_EQ(handler.next(handler.ended), id);
  }
  EXPECT_TRUE(eventually([](const server_counters& now) { return now.connections + now.streams == 0; }));
  EXPECT_FALSE(begin(token, "first")) << "there is no such connection";
  on_server([&] { server->stream(token, std::string{"no effect"}); });
}

TEST_P(http_stream_test, a_silent_stream_is_not_idle_but_one_that_is_not_read_is_cut_off) {
  server_limits limits;
  limits.idle_timeout = limits.header_timeout = 50ms;
  limits.write_timeout = 50ms;
  limits.slowest_pace = 1'000'000'000;
  start(limits);
  http_client client{address()};
  const auto token = open(client);
  for (int i = 0; i < 2; ++i) {
    http_client idle{address()};
    EXPECT_TRUE(idle.ended());
  }
  write(token, "still here");
  EXPECT_EQ(client.receive_chunk(), "still here");
  EXPECT_EQ(handler.next(handler.taken), id);
  write(token, huge);
  EXPECT_EQ(handler.next(handler.ended), id);
  EXPECT_EQ(counters().timed_out, 3u);
}

TEST_P(http_stream_test, draining_ends_streams_properly) {
  start();
  http_client silent{address()};
  open(silent);
  http_client busy{address()};
  write(open(busy, "/hold/2"), huge);
  http_client late{address()};
  late.send(get("/hold/3"));
  const auto held = handler.take(1);
  on_server([this] { server->drain(); });
  EXPECT_EQ(counters().streams, 0u);
  EXPECT_EQ(handler.next(handler.ended) + handler.next(handler.ended), 2 * id);
  EXPECT_EQ(silent.receive_chunk(), "");
  EXPECT_TRUE(silent.ended());
  EXPECT_EQ(busy.receive_chunk(), huge);
  EXPECT_EQ(busy.receive_chunk(), "");
  EXPECT_TRUE(busy.ended());
  EXPECT_FALSE(begin(held[0].second, "all"));
  EXPECT_THAT(late.receive()->head, HasSubstr("Connection: close\r\n"));
  EXPECT_EQ(late.receive_chunk(), "all");
  EXPECT_EQ(late.receive_chunk(), "");
  EXPECT_TRUE(late.ended());
}

TEST_P(http_stream_test, a_silent_stream_needs_little_memory) {
  start();
  constexpr std::size_t count = 200;
  std::vector<std::unique_ptr<http_client>> clients;
  const auto before = allocated.load();
  for (std::size_t i = 0; i < count; ++i)
    open(*clients.emplace_back(std::make_unique<http_client>(address())));
  on_server([] {});
  const auto each = (allocated - before) / count;
  RecordProperty("bytes", std::to_string(each));
  EXPECT_LT(each, 3'000u);
}

INSTANTIATE_TEST_SUITE_P(, http_stream_test, ::testing::Values(scheme::http, scheme::https), scheme_name);

} // namespace
} // namespace troupe::net::http_stream_tests
