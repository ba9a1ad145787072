// The streams of GET /v1/watch without sockets and actors.

#include "net/gateway/watch_streams.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace troupe::net::watch_streams_tests {
namespace {

using namespace std::chrono_literals;

/// Records what the streams want, by the sequence of their token.
class recorded final : public watch_outlet {
public:
  struct asked {
    std::uint64_t id;
    std::uint32_t timeout_ms;
    watch_request wanted;
  };

  void ask(std::uint64_t id, std::uint32_t timeout_ms, watch_request&& wanted, const credentials&) override {
    requests.push_back({id, timeout_ms, std::move(wanted)});
  }
  bool begin_stream(request_token token, http_response&& first, std::uint32_t id) override {
    ids[token.sequence] = id;
    stream(token, std::move(first.body));
    return open;
  }
  void stream(request_token token, http_body&& part) override { parts[token.sequence].push_back(part); }
  void end_stream(request_token token, http_body&& last) override {
    stream(token, std::move(last));
    ended.push_back(token.sequence);
  }
  http_body share(std::string&& text) override {
    return std::make_shared<const std::string>(std::move(text));
  }
  bool can_hold(std::size_t bytes) const override { return bytes <= room; }

  /// Removes and returns the only request.
  asked take() {
    EXPECT_EQ(requests.size(), 1u);
    auto all = std::exchange(requests, {});
    return all.empty() ? asked{} : std::move(all.front());
  }

  std::vector<asked> requests;
  std::map<std::uint64_t, std::uint32_t> ids;
  std::map<std::uint64_t, std::vector<http_body>> parts;
  std::vector<std::uint64_t> ended;
  bool open = true;
  std::size_t room = SIZE_MAX;
};

watch_result quiet(std::uint64_t revision) {
  return {watch_outcome::ok, revision_t{revision}, nullptr, {}};
}

watch_result put_at(std::uint64_t revision) {
  key_event put;
  put.now.key = "k" + std::to_string(revision);
  std::vector<revision_events> events{{revision_t{revision}, {put}}};
  return {watch_outcome::ok,
          revision_t{revision},
          std::make_shared<const std::vector<revision_events>>(std::move(events)),
          {}};
}

class watch_streams_test : public ::testing::Test {
protected:
  void begin(std::uint64_t sequence, const watch_result& first, const watch_request& wanted = {}) {
    streams.begin({{}, sequence, 0}, std::make_unique<const watch_request>(wanted), first, {});
  }
  void taken(std::uint64_t sequence) { streams.on_stream_taken(out.ids.at(sequence), now); }
  void answer(std::uint64_t id, const answer_body& body) {
    EXPECT_TRUE(watch_streams::asked(id));
    streams.answered(id, body, now);
  }
  void pass(std::chrono::milliseconds time) {
    now += time;
    streams.time_passed(now);
  }
  std::string_view last(std::uint64_t sequence) { return out.parts[sequence].back().view(); }

  recorded out;
  watch_streams streams{out};
  watch_streams::clock::time_point now{1h};
};

TEST_F(watch_streams_test, asks_again_when_the_client_has_taken_the_answer) {
  watch_request wanted;
  wanted.start = "a";
  wanted.previous = true;
  wanted.wait = false;
  begin(1, quiet(10), wanted);
  EXPECT_EQ(last(1), watch_mark_text(revision_t{10}));
  pass(1h);
  EXPECT_TRUE(out.requests.empty()) << "the client has not read the head";
  taken(1);
  auto asked = out.take();
  EXPECT_EQ(asked.timeout_ms, 15'000u);
  wanted.from = revision_t{11};
  wanted.wait = true;
  EXPECT_EQ(asked.wanted, wanted);

  answer(asked.id, put_at(12));
  EXPECT_THAT(std::string{last(1)}, ::testing::StartsWith("id: 12\ndata: {\"revision\":12"));
  answer(asked.id, put_at(13)); // an answer that is repeated has no effect
  EXPECT_EQ(out.parts[1].size(), 2u);
  EXPECT_TRUE(out.requests.empty());
  taken(1);
  asked = out.take();
  EXPECT_EQ(asked.wanted.from, revision_t{13});
  answer(asked.id, quiet(20));
  EXPECT_EQ(last(1), watch_mark_text(revision_t{20}));
  EXPECT_EQ(streams.events_sent(), 1u);
}

TEST_F(watch_streams_test, watchers_of_the_same_keys_share_the_text) {
  const auto shared = put_at(11);
  watch_request without_values;
  without_values.values = false;
  begin(1, quiet(10));
  begin(2, quiet(10));
  begin(3, quiet(10), without_values);
  for (auto sequence : {1, 2, 3})
    taken(sequence);
  for (auto& asked : std::exchange(out.requests, {}))
    answer(asked.id, shared);
  EXPECT_EQ(last(1).data(), last(2).data());
  EXPECT_NE(last(1), last(3));
  EXPECT_EQ(streams.events_sent(), 3u);
  pass(1s);
  EXPECT_EQ(shared.events.use_count(), 1) << "the events are released";
}

TEST_F(watch_streams_test, a_watcher_of_the_future_does_not_go_back) {
  watch_request wanted;
  wanted.from = revision_t{100};
  begin(1, quiet(10), wanted);
  EXPECT_EQ(last(1), watch_mark_text(revision_t{99}));
  taken(1);
  auto asked = out.take();
  EXPECT_EQ(asked.wanted.from, revision_t{100});
  answer(asked.id, quiet(11));
  EXPECT_EQ(last(1), watch_mark_text(revision_t{99}));
}

TEST_F(watch_streams_test, ends_when_the_changes_are_gone) {
  begin(1, quiet(10));
  taken(1);
  answer(out.take().id, watch_result{watch_outcome::compacted, revision_t{40}, nullptr, {}});
  EXPECT_EQ(last(1), "event: compacted\ndata: {\"revision\":40}\n\n");
  EXPECT_EQ(out.ended, std::vector<std::uint64_t>{1});
}

TEST_F(watch_streams_test, asks_again_after_a_refusal_and_gives_up_at_last) {
  begin(1, quiet(10));
  taken(1);
  const refusal refused{refusal_kind::no_leader, 300, "none"};
  answer(out.take().id, refused);
  pass(299ms);
  EXPECT_TRUE(out.requests.empty());
  pass(1ms);
  auto asked = out.take();
  EXPECT_EQ(asked.wanted.from, revision_t{11});
  answer(asked.id, put_at(11));
  taken(1);

  int refusals = 0;
  for (; out.ended.empty() && refusals < 100; ++refusals) {
    answer(out.take().id, refused);
    pass(300ms);
  }
  EXPECT_EQ(refusals, 35) << "for ten seconds";
  EXPECT_EQ(last(1), "");
  EXPECT_TRUE(out.requests.empty());
}

TEST_F(watch_streams_test, asks_again_when_an_answer_is_lost_or_finds_no_memory) {
  begin(1, quiet(10));
  taken(1);
  const auto lost = out.take();
  pass(15'999ms);
  EXPECT_TRUE(out.requests.empty());
  pass(1ms);
  pass(0ms);
  const auto asked = out.take();
  answer(lost.id, put_at(11));
  EXPECT_EQ(out.parts[1].size(), 1u) << "that answer comes too late";
  out.room = 0;
  answer(asked.id, put_at(11));
  EXPECT_EQ(out.parts[1].size(), 1u);
  out.room = SIZE_MAX;
  pass(1s);
  answer(out.take().id, put_at(11));
  EXPECT_EQ(out.parts[1].size(), 2u);
}

TEST_F(watch_streams_test, forgets_a_client_that_has_gone) {
  begin(1, quiet(10));
  taken(1);
  const auto asked = out.take();
  streams.on_stream_ended(out.ids.at(1));
  begin(2, quiet(10));
  EXPECT_EQ(out.ids.at(2), out.ids.at(1)) << "the place is used again";
  taken(2);
  answer(asked.id, put_at(11));
  EXPECT_EQ(out.parts[1].size() + out.parts[2].size(), 2u);
  out.open = false; // as for a HEAD
  begin(3, quiet(10));
  begin(4, quiet(10));
  EXPECT_EQ(out.ids.at(3), out.ids.at(4));
}

} // namespace
} // namespace troupe::net::watch_streams_tests
