// The bytes of one gRPC connection, without a socket or a clock.

#include "net/secrets/secrets.hpp"
#include "tests/net/grpc_echo.hpp"
#include "tests/net/grpc_frames.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nghttp2/nghttp2.h>

#include <map>

namespace troupe::net::test::grpc_session_tests {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::StartsWith;

const std::string one = "/t.Echo/One", many = "/t.Echo/Many";

/// What the client has got on a stream; on stream 0, for the connection.
struct heard {
  std::map<std::string, std::string> fields;
  std::string data;
  std::size_t header_frames = 0;
  std::size_t window = 0;
  std::size_t pings = 0;
  std::optional<std::uint32_t> error; ///< of RST_STREAM or GOAWAY
  std::string reason;                 ///< of GOAWAY
  bool ended = false;

  std::string status() { return ended ? fields["grpc-status"] : "open"; }
};

class grpc_frames : public ::testing::Test, public echo_port {
protected:
  grpc_frames() { EXPECT_EQ(::nghttp2_hd_inflate_new(&inflater_), 0); }
  ~grpc_frames() override {
    ::nghttp2_hd_inflate_del(inflater_);
    session.reset();
    EXPECT_EQ(memory.used, 0u);
    EXPECT_EQ(context.calls, 0u);
    EXPECT_TRUE(service.open_calls.empty());
  }

  /// The window of the connection is wide open.
  void connect(std::uint32_t stream_window = 65'535) {
    say(h2::preface(stream_window) + h2::frame(h2::window, 0, 0, h2::u32(1u << 30)) +
        h2::frame(h2::settings, 1, 0, ""));
  }
  void say(std::string_view bytes) {
    session->receive(bytes, now);
    listen();
  }
  void after(std::chrono::milliseconds time) {
    session->check_deadlines(now += time);
    listen();
  }
  void listen() {
    const auto all = output();
    for (std::string_view rest = all; !rest.empty();) {
      const auto payload = rest.substr(9, h2::number_in(rest.substr(0, 3)));
      hear(streams[h2::number_in(rest.substr(5, 4))], rest[3], rest[4], payload);
      rest.remove_prefix(9 + payload.size());
    }
  }

  std::map<std::uint32_t, heard> streams;

private:
  void hear(heard& on, int type, int flags, std::string_view payload) {
    if (type == h2::data) on.data += payload;
    if (type == h2::headers) inflate(on, payload);
    if (type <= h2::headers && (flags & h2::end_stream) != 0) on.ended = true;
    if (type == h2::reset) on.error = h2::number_in(payload);
    if (type == h2::window) on.window += h2::number_in(payload);
    if (type == h2::ping) ++on.pings;
    if (type != h2::goaway) return;
    on.error = h2::number_in(payload.substr(4, 4));
    on.reason = payload.substr(8);
  }
  void inflate(heard& on, std::string_view block) {
    ++on.header_frames;
    for (int flags = 0; (flags & NGHTTP2_HD_INFLATE_FINAL) == 0;) {
      nghttp2_nv field;
      const auto used = ::nghttp2_hd_inflate_hd2(
          inflater_, &field, &flags, reinterpret_cast<const std::uint8_t*>(block.data()), block.size(), 1);
      ASSERT_GE(used, 0);
      block.remove_prefix(static_cast<std::size_t>(used));
      if ((flags & NGHTTP2_HD_INFLATE_EMIT) != 0)
        on.fields[std::string(field.name, field.name + field.namelen)].assign(field.value,
                                                                              field.value + field.valuelen);
    }
    ::nghttp2_hd_inflate_end_headers(inflater_);
  }

  nghttp2_hd_inflater* inflater_ = nullptr;
};

TEST(grpc_headers, a_timeout_is_rounded_up) {
  const std::pair<std::string_view, std::optional<std::uint32_t>> cases[]{
      {"2H", 7'200'000}, {"1M", 60'000},   {"5S", 5'000},     {"7m", 7}, {"4999123u", 5'000},
      {"0n", 1},         {"99999999H", 0}, {"", {}},          {"S", {}}, {"5", {}},
      {"-5S", {}},       {"5s", {}},       {"123456789S", {}}};
  for (const auto& [text, ms] : cases)
    EXPECT_EQ(parse_grpc_timeout(text), ms) << text;
}

TEST(grpc_headers, a_message_is_percent_encoded_and_cut_between_characters) {
  EXPECT_EQ(encode_grpc_message(" 100% \xC3\xA4\r\n "), "%20100%25 %C3%A4%0D%0A%20");
  const std::string start(grpc_message_bytes_max - 1, 'x');
  EXPECT_EQ(encode_grpc_message(start + "\xC3\xA4"), start);
}

TEST_F(grpc_frames, a_call_may_arrive_byte_by_byte) {
  std::vector<ended_call> counted;
  context.on_ended = [&](const ended_call& call) { counted.push_back(call); };
  for (const char byte : h2::preface() + h2::unary_call(1, one, "hello") + h2::unary_call(3, one, ""))
    say({&byte, 1});
  EXPECT_TRUE(session->greeted());
  EXPECT_EQ(streams[1].data, h2::message("hello"));
  EXPECT_EQ(streams[1].fields["content-type"], "application/grpc");
  EXPECT_EQ(streams[1].status(), "0");
  EXPECT_EQ(streams[3].data, h2::message(""));
  ASSERT_EQ(counted.size(), 2u);
  EXPECT_EQ(counted[0].answer_bytes, 5u);
}

TEST_F(grpc_frames, any_authority_header_is_accepted) {
  connect();
  const auto call = [](std::uint32_t id, const std::string& authority) {
    return h2::header_frame(id, {{":method", "POST"},
                                 {":authority", authority},
                                 {":path", one},
                                 {"content-type", "application/grpc+proto"}}) +
           h2::data_frames(id, h2::message("a"), true);
  };
  say(call(1, "http://127.0.0.1:2379") + call(3, "#initially=[a:1;b:2]") + call(5, ""));
  for (const std::uint32_t id : {1u, 3u, 5u})
    EXPECT_EQ(streams[id].status(), "0") << id;
}

TEST_F(grpc_frames, an_error_has_trailers_only) {
  connect();
  say(h2::unary_call(1, one, "fail 5%") + h2::unary_call(3, "/t.Echo/None", "x"));
  EXPECT_EQ(streams[1].header_frames, 1u);
  EXPECT_EQ(streams[1].status(), "5");
  EXPECT_EQ(streams[1].fields["grpc-message"], "5%25");
  EXPECT_EQ(streams[3].status(), "12");
  EXPECT_EQ(streams[3].fields["grpc-message"], "no /t.Echo/None");
}

TEST_F(grpc_frames, a_token_takes_precedence_over_the_client_certificate) {
  name = blob{"ada"};
  connect();
  say(h2::unary_call(1, one, "hold",
                     {{"token", "troupe_a"}, {"authorization", "other"}, {"hasleader", "true"}}) +
      h2::unary_call(3, one, "hold", {{"authorization", "Bearer troupe_a"}, {"grpc-timeout", "3S"}}) +
      h2::unary_call(5, one, "hold", {{"token", ""}}));
  const auto of = [&](std::size_t i) { return service.open_calls.at(i)->metadata(); };
  for (const std::size_t i : {0u, 1u}) {
    EXPECT_EQ(of(i).from.token, hash_of_token("troupe_a"));
    EXPECT_TRUE(of(i).from.certified_name.empty());
    EXPECT_EQ(of(i).requires_leader, i == 0);
    EXPECT_EQ(of(i).timeout_ms, i * 3'000);
  }
  EXPECT_FALSE(of(2).from.token);
  EXPECT_EQ(of(2).from.certified_name.view(), "ada");
}

TEST_F(grpc_frames, a_wrong_request_ends_its_call_and_no_other) {
  context.limits.header_bytes_max = 1'000;
  connect();
  say(h2::begin_call(1, one) + h2::data_frames(1, '\0' + h2::u32(echo_service::request_max + 1)));
  say(h2::begin_call(3, one) + h2::data_frames(3, '\1' + h2::u32(1) + "x", true));
  say(h2::begin_call(5, one) + h2::data_frames(5, h2::message("a") + h2::message("b"), true));
  say(h2::begin_call(7, one) + h2::data_frames(7, h2::message("abc").substr(0, 6), true));
  say(h2::begin_call(9, many) + h2::data_frames(9, h2::message("abc").substr(0, 6), true));
  say(h2::unary_call(11, one, "a", {{"grpc-timeout", "soon"}}));
  say(h2::unary_call(13, one, "a", {{"note", std::string(1'000, 'x')}}));
  for (const auto& [id, code] : std::map<std::uint32_t, std::string>{
           {1, "8"}, {3, "12"}, {5, "13"}, {7, "13"}, {9, "13"}, {11, "13"}, {13, "8"}})
    EXPECT_EQ(streams[id].status(), code) << id;
  EXPECT_EQ(streams[1].error, 0u) << "the client is told to stop sending";
  EXPECT_EQ(service.messages, 0u);
  say(h2::unary_call(15, one, std::string(echo_service::request_max, 'x')));
  EXPECT_EQ(service.messages, 1u);
}

TEST_F(grpc_frames, a_stream_has_many_messages_in_any_frames) {
  connect();
  const auto sent = h2::message("a") + h2::message(std::string(40'000, 'b')) + h2::message("");
  say(h2::begin_call(1, many) + h2::data_frames(1, sent.substr(0, 8)));
  EXPECT_EQ(streams[1].data, h2::message("a"));
  say(h2::data_frames(1, sent.substr(8)));
  EXPECT_EQ(streams[1].data, sent);
  EXPECT_EQ(streams[1].status(), "open");
  say(h2::data_frames(1, "", true));
  EXPECT_EQ(streams[1].status(), "0");
}

TEST_F(grpc_frames, a_large_answer_follows_the_window_and_holds_up_no_other) {
  constexpr std::size_t size = 30'000'000;
  connect();
  say(h2::unary_call(1, one, "bytes " + std::to_string(size)) + h2::unary_call(3, one, "small"));
  EXPECT_EQ(streams[1].data.size(), 65'535u);
  EXPECT_EQ(streams[3].status(), "0");
  EXPECT_GE(memory.used, size / 2);
  say(h2::frame(h2::window, 0, 1, h2::u32(size)));
  EXPECT_TRUE(streams[1].data == h2::message(std::string(size / 2, 'a') + std::string(size / 2, 'b')));
  EXPECT_EQ(streams[1].status(), "0");
  EXPECT_EQ(memory.used, 0u);
}

TEST_F(grpc_frames, requests_of_a_stream_are_paused_while_its_client_does_not_read) {
  connect(0);
  std::string asked;
  for (int i = 0; i < 100; ++i)
    asked += h2::message("bytes 100000");
  say(h2::begin_call(1, many) + h2::data_frames(1, asked));
  EXPECT_EQ(service.messages, 3u);
  EXPECT_TRUE(service.open_calls.at(0)->congested());
  after(1ms);
  after(24h);
  EXPECT_EQ(streams[1].status(), "open");
  say(h2::frame(h2::window, 0, 1, h2::u32(1u << 30)));
  EXPECT_EQ(streams[1].data.size(), 100u * 100'005);
  EXPECT_GE(service.writables, 1u);
}

TEST_F(grpc_frames, a_paused_stream_gets_no_window) {
  connect();
  std::string asked = h2::message("pause");
  while (asked.size() < grpc_limits::stream_window_bytes - 9)
    asked += h2::message("hold");
  say(h2::begin_call(1, many) + h2::data_frames(1, asked));
  EXPECT_EQ(service.messages, 1u);
  EXPECT_EQ(streams[1].window, 0u);
  service.open_calls.at(0)->pause_reading(false);
  listen();
  EXPECT_EQ(service.messages, asked.size() / 9);
  EXPECT_EQ(streams[1].window, asked.size());
  EXPECT_EQ(memory.used, 0u);
}

TEST_F(grpc_frames, trailers_need_no_window) {
  connect(6);
  say(h2::begin_call(1, many) + h2::data_frames(1, h2::message("a")));
  say(h2::data_frames(1, h2::message("fail now")));
  EXPECT_EQ(streams[1].status(), "5");
  EXPECT_EQ(context.calls, 0u);
}

TEST_F(grpc_frames, half_sent_messages_are_bounded_in_memory_and_time) {
  memory.max = 100'000;
  connect();
  const auto half = h2::message(std::string(90'000, 'x')).substr(0, 40'000);
  for (const std::uint32_t id : {1u, 3u, 5u})
    say(h2::begin_call(id, one) + h2::data_frames(id, half));
  EXPECT_EQ(streams[5].status(), "14");
  EXPECT_EQ(memory.used, 80'000u);
  say(h2::begin_call(7, one) + h2::begin_call(9, many));
  after(1ms);
  after(context.limits.message_timeout - 1ms);
  EXPECT_EQ(streams[1].status(), "open");
  after(1s);
  for (const std::uint32_t id : {1u, 3u, 7u})
    EXPECT_EQ(streams[id].status(), "4") << id;
  EXPECT_EQ(streams[9].status(), "open") << "a silent stream is not late";
  EXPECT_EQ(memory.used, 0u);
}

TEST_F(grpc_frames, an_unread_answer_is_cancelled_after_a_timeout_or_under_memory_pressure) {
  connect(10);
  say(h2::unary_call(1, one, "bytes 1000") + h2::begin_call(3, many) +
      h2::data_frames(3, h2::message("bytes 1000")));
  after(1ms);
  after(context.limits.write_timeout);
  EXPECT_EQ(streams[1].error, NGHTTP2_CANCEL);
  EXPECT_FALSE(streams[3].error);
  memory.max = 1;
  after(1ms);
  EXPECT_EQ(streams[3].error, NGHTTP2_CANCEL) << "others need its memory";
  EXPECT_EQ(memory.used, 0u);
}

TEST_F(grpc_frames, a_deadline_or_a_reset_ends_the_handler) {
  connect();
  say(h2::unary_call(1, one, "hold", {{"grpc-timeout", "1S"}}) + h2::unary_call(3, one, "hold"));
  after(999ms);
  EXPECT_EQ(service.open_calls.size(), 2u);
  after(1ms);
  EXPECT_EQ(streams[1].status(), "4");
  EXPECT_EQ(service.open_calls.size(), 1u);
  say(h2::frame(h2::reset, 0, 3, h2::u32(NGHTTP2_CANCEL)));
  EXPECT_TRUE(service.open_calls.empty());
}

TEST_F(grpc_frames, pings_have_no_limit) {
  connect();
  std::string pings;
  for (int i = 0; i < 7'000; ++i)
    pings += h2::frame(h2::ping, 0, 0, "12345678");
  for (int round = 0; round < 10; ++round) {
    session->receive(pings, now);
    EXPECT_TRUE(session->backlogged());
    listen();
  }
  EXPECT_EQ(streams[0].pings, 70'000u);
  EXPECT_FALSE(session->over());
}

TEST_F(grpc_frames, endless_resets_end_the_connection) {
  connect();
  std::uint32_t id = 1;
  for (; !streams[0].error && id < 1'000'000; id += 2)
    say(h2::begin_call(id, many) + h2::frame(h2::reset, 0, id, h2::u32(NGHTTP2_CANCEL)));
  EXPECT_GE(id / 2, grpc_limits::resets_burst);
  EXPECT_TRUE(session->over());
}

TEST_F(grpc_frames, the_reset_of_a_call_that_was_never_sent_is_ignored_wherever_the_bytes_are_cut) {
  connect();
  std::uint32_t id = 1;
  for (std::size_t piece = 1; piece < 40; ++piece, id += 4) {
    const auto reset = h2::frame(h2::reset, 0, id, h2::u32(NGHTTP2_CANCEL));
    // A reset within a message is no frame.
    const auto bytes = reset + h2::unary_call(id + 2, one, h2::frame(h2::reset, 0, 9'999, "abcd"));
    for (std::size_t at = 0; at < bytes.size(); at += piece)
      say(bytes.substr(at, piece));
    EXPECT_EQ(streams[id + 2].status(), "0") << piece;
    EXPECT_THAT(streams[id + 2].data, ::testing::EndsWith("abcd"));
  }
  EXPECT_FALSE(streams[0].error);
}

TEST_F(grpc_frames, resets_of_calls_that_were_never_sent_have_a_bounded_rate) {
  connect();
  const auto resets_taken = [this](std::uint64_t count) {
    std::uint64_t taken = 0;
    for (; taken < count; ++taken) {
      say(h2::frame(h2::reset, 0, 1, h2::u32(NGHTTP2_CANCEL)));
      if (streams[0].error) break;
    }
    return taken;
  };
  EXPECT_EQ(resets_taken(grpc_limits::resets_burst), grpc_limits::resets_burst);
  after(1s);
  EXPECT_EQ(resets_taken(grpc_limits::resets_burst), grpc_limits::resets_rate);
  EXPECT_TRUE(session->over());
}

TEST_F(grpc_frames, calls_beyond_the_limit_of_the_node_are_refused) {
  connect();
  context.calls += grpc_limits::calls_max - 1;
  say(h2::begin_call(1, many) + h2::begin_call(3, many));
  context.calls -= grpc_limits::calls_max - 1;
  EXPECT_EQ(streams[1].status(), "open");
  EXPECT_EQ(streams[3].status(), "14");
}

TEST_F(grpc_frames, a_malformed_frame_ends_the_connection) {
  connect();
  say(h2::begin_call(1, many) + h2::frame(h2::ping, 0, 0, "short"));
  EXPECT_EQ(streams[0].error, NGHTTP2_FRAME_SIZE_ERROR);
  EXPECT_TRUE(session->over());
}

TEST_F(grpc_frames, draining_waits_for_short_unary_calls_and_ends_streams_and_long_polls) {
  connect();
  say(h2::unary_call(1, one, "hold") + h2::begin_call(3, many) + h2::unary_call(5, "/t.Echo/Wait", "hold"));
  session->drain();
  listen();
  EXPECT_EQ(streams[0].error, 0u);
  EXPECT_EQ(streams[3].status(), "14");
  EXPECT_EQ(streams[5].status(), "14");
  say(h2::unary_call(7, one, "too late"));
  EXPECT_EQ(service.messages, 2u);
  EXPECT_FALSE(session->over());
  service.open_calls.at(0)->finish({});
  listen();
  EXPECT_EQ(streams[1].status(), "0");
  EXPECT_TRUE(session->over());
}

TEST_F(grpc_frames, clients_that_do_not_speak_grpc_get_an_http_error_with_advice) {
  context.advice = "go elsewhere";
  connect();
  say(h2::header_frame(1,
                       {{":method", "GET"}, {":scheme", "http"}, {":authority", "a"}, {":path", "/version"}},
                       h2::end_headers | h2::end_stream));
  EXPECT_EQ(streams[1].fields[":status"], "415");
  EXPECT_EQ(streams[1].data, "go elsewhere\n");
  EXPECT_TRUE(streams[1].ended);

  session = std::make_unique<grpc_session>(context, *this);
  session->receive("POST /v3/kv/range HTTP/1.1\r\n", now);
  EXPECT_THAT(output(), AllOf(StartsWith("HTTP/1.1 505 "), HasSubstr("Length: 13\r\n\r\ngo elsewhere\n")));
  EXPECT_TRUE(session->over());
}

TEST_F(grpc_frames, a_refused_connection_gets_the_reason_in_its_goaway_frame) {
  session = std::make_unique<grpc_session>(context, *this, "no room");
  say(h2::preface() + h2::unary_call(1, one, "a"));
  EXPECT_EQ(streams[0].reason, "no room");
  EXPECT_TRUE(session->over());
  EXPECT_EQ(service.messages, 0u);
}

} // namespace
} // namespace troupe::net::test::grpc_session_tests
