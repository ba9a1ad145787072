// Watch streams without sockets and actors.

#include "net/frontend/watch_streams.hpp"

#include "net/http/message.hpp"
#include "net/rest/watch_text.hpp"
#include "tests/net/fake_loop.hpp"

#include <gmock/gmock.h>

#include <map>

namespace troupe::net::watch_streams_tests {
namespace {

using namespace std::chrono_literals;

/// What the clients have got, by their number.
struct recorded {
  std::map<std::uint64_t, watch_id> ids;
  std::map<std::uint64_t, std::vector<http_body>> parts;
  std::vector<std::uint64_t> ended;
  std::size_t revisions = 0;
};

class recording_sink final : public watch_sink {
public:
  recording_sink(recorded& out, std::uint64_t client, watch_view view)
      : out_(out), client_(client), view_(view) {}

  std::string render(const std::vector<revision_events>& events) const override {
    return watch_events_text(view_, events);
  }
  std::uint32_t form() const override { return view_.values; }
  void on_update(watch_id id, watch_update&& update) override {
    out_.ids[client_] = id;
    out_.revisions += update.revisions;
    out_.parts[client_].push_back(update.changes ? http_body{update.changes} : watch_mark_text(update.until));
  }
  void on_end(watch_id, const answer_body& why) override {
    out_.parts[client_].emplace_back(watch_end_text(why));
    out_.ended.push_back(client_);
  }

private:
  recorded& out_;
  std::uint64_t client_;
  watch_view view_;
};

watch_result quiet(std::uint64_t revision) {
  return {watch_outcome::ok, revision_t{revision}, nullptr, {}};
}

watch_result put_at(std::uint64_t revision, std::size_t key_bytes = 1) {
  key_event put;
  put.now.key = std::string(key_bytes, 'k') + std::to_string(revision);
  std::vector<revision_events> events{{revision_t{revision}, {put}}};
  return {watch_outcome::ok,
          revision_t{revision},
          std::make_shared<const std::vector<revision_events>>(std::move(events)),
          {}};
}

class watch_streams_test : public ::testing::Test {
protected:
  void begin(std::uint64_t sequence, const watch_result& first, const watch_request& wanted = {}) {
    const auto sink = std::make_shared<recording_sink>(out, sequence, watch_view{wanted});
    auto begun = streams.begin({wanted}, first, sink);
    ASSERT_TRUE(begun);
    sink->on_update(begun->id, std::move(begun->first));
  }
  void taken(std::uint64_t sequence) { streams.resume(out.ids.at(sequence)); }
  void answer(std::uint64_t id, const answer_body& body) {
    EXPECT_TRUE(watch_streams::asked(id));
    streams.answered({id, body});
  }
  void pass(std::chrono::milliseconds time) {
    loop.time += time;
    streams.time_passed(loop.time);
  }
  std::uint64_t slot_of(std::uint64_t sequence) { return out.ids.at(sequence) & UINT32_MAX; }
  std::string_view last(std::uint64_t sequence) { return out.parts[sequence].back().view(); }

  recorded out;
  test::fake_loop loop;
  std::shared_ptr<node_budget> budget = std::make_shared<node_budget>();
  watch_streams streams{loop, *budget, std::bind_front(&test::fake_loop::offload, &loop)};
};

TEST_F(watch_streams_test, the_party_with_the_most_streams_makes_room_for_another) {
  const auto begin_for = [&](party_id party, std::uint64_t client) {
    return streams
        .begin({}, quiet(1), std::make_shared<recording_sink>(out, client, watch_view{watch_request{}}),
               party)
        .has_value();
  };
  for (std::uint64_t client = 0; client < watch_streams::streams_max; ++client)
    ASSERT_TRUE(begin_for(party_id{1}, client));
  EXPECT_FALSE(begin_for(party_id{1}, 7));
  EXPECT_TRUE(begin_for(party_id{2}, 7));
  EXPECT_EQ(out.ended, std::vector<std::uint64_t>{0});
}

TEST_F(watch_streams_test, asks_again_when_the_client_has_taken_the_answer) {
  watch_request wanted;
  wanted.start = "a";
  wanted.previous = true;
  wanted.wait = false;
  begin(1, quiet(10), wanted);
  EXPECT_EQ(last(1), watch_mark_text(revision_t{10}));
  pass(1h);
  EXPECT_TRUE(loop.requests.empty()) << "the client has not read the head";
  taken(1);
  auto asked = loop.take();
  EXPECT_EQ(asked.timeout_ms, 15'000u);
  wanted.from = revision_t{11};
  wanted.wait = true;
  EXPECT_EQ(std::get<watch_request>(asked.body), wanted);

  answer(asked.id, put_at(12));
  EXPECT_THAT(std::string{last(1)}, ::testing::StartsWith("id: 12\ndata: {\"revision\":12"));
  answer(asked.id, put_at(13)); // an answer that is repeated has no effect
  EXPECT_EQ(out.parts[1].size(), 2u);
  EXPECT_TRUE(loop.requests.empty());
  taken(1);
  asked = loop.take();
  EXPECT_EQ(std::get<watch_request>(asked.body).from, revision_t{13});
  answer(asked.id, quiet(20));
  EXPECT_EQ(last(1), watch_mark_text(revision_t{20}));
  EXPECT_EQ(out.revisions, 1u);
}

TEST_F(watch_streams_test, large_events_are_rendered_once_and_not_on_the_loop) {
  const auto large = put_at(11, watch_streams::large_answer_bytes);
  watch_request wanted;
  wanted.from = revision_t{11};
  for (const std::uint64_t client : {1, 2, 3}) {
    begin(client, large, wanted);
    EXPECT_EQ(last(client), watch_mark_text(revision_t{10}));
    taken(client);
    answer(loop.take().id, large);
  }
  streams.cancel(out.ids.at(1));
  EXPECT_EQ(out.revisions, 0U);
  ASSERT_EQ(loop.offloaded.size(), 1U);
  loop.offloaded.front().first();
  loop.offloaded.front().second();
  EXPECT_EQ(out.revisions, 2U);
  EXPECT_EQ(last(2).data(), last(3).data());
  taken(2);
  EXPECT_EQ(std::get<watch_request>(loop.take().body).from, revision_t{12});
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
  for (auto& asked : std::exchange(loop.requests, {}))
    answer(asked.id, shared);
  EXPECT_EQ(last(1).data(), last(2).data());
  EXPECT_NE(last(1), last(3));
  EXPECT_EQ(out.revisions, 3u);
  pass(1s);
  EXPECT_EQ(shared.events.use_count(), 1) << "the events are released";
}

TEST_F(watch_streams_test, a_watcher_of_the_future_does_not_go_back) {
  watch_request wanted;
  wanted.from = revision_t{100};
  begin(1, quiet(10), wanted);
  EXPECT_EQ(last(1), watch_mark_text(revision_t{99}));
  taken(1);
  auto asked = loop.take();
  EXPECT_EQ(std::get<watch_request>(asked.body).from, revision_t{100});
  answer(asked.id, quiet(11));
  EXPECT_EQ(last(1), watch_mark_text(revision_t{99}));
}

TEST_F(watch_streams_test, ends_when_the_changes_are_gone) {
  begin(1, quiet(10));
  taken(1);
  answer(loop.take().id, watch_result{watch_outcome::compacted, revision_t{40}, nullptr, {}});
  EXPECT_EQ(last(1), "event: compacted\ndata: {\"revision\":40}\n\n");
  EXPECT_EQ(out.ended, std::vector<std::uint64_t>{1});
}

TEST_F(watch_streams_test, asks_again_after_a_refusal_and_gives_up_at_last) {
  begin(1, quiet(10));
  taken(1);
  const refusal refused{refusal_kind::no_leader, 300, "none"};
  answer(loop.take().id, refused);
  pass(299ms);
  EXPECT_TRUE(loop.requests.empty());
  pass(1ms);
  auto asked = loop.take();
  EXPECT_EQ(std::get<watch_request>(asked.body).from, revision_t{11});
  answer(asked.id, put_at(11));
  taken(1);

  int refusals = 0;
  for (; out.ended.empty() && refusals < 100; ++refusals) {
    answer(loop.take().id, refused);
    pass(300ms);
  }
  EXPECT_EQ(refusals, 35) << "for ten seconds";
  EXPECT_EQ(last(1), "");
  EXPECT_TRUE(loop.requests.empty());
}

TEST_F(watch_streams_test, asks_again_when_an_answer_is_lost_or_finds_no_memory) {
  begin(1, quiet(10));
  taken(1);
  const auto lost = loop.take();
  pass(15'999ms);
  EXPECT_TRUE(loop.requests.empty());
  pass(1ms);
  pass(0ms);
  const auto asked = loop.take();
  answer(lost.id, put_at(11));
  EXPECT_EQ(out.parts[1].size(), 1u) << "that answer comes too late";
  budget->memory.max = 0;
  answer(asked.id, put_at(11, memory_budget::small_answer));
  EXPECT_EQ(out.parts[1].size(), 1u);
  budget->memory.max = SIZE_MAX;
  pass(1s);
  answer(loop.take().id, put_at(11));
  EXPECT_EQ(out.parts[1].size(), 2u);
}

TEST_F(watch_streams_test, forgets_a_client_that_has_gone) {
  begin(1, quiet(10));
  taken(1);
  const auto asked = loop.take();
  streams.cancel(out.ids.at(1));
  begin(2, quiet(10));
  EXPECT_EQ(slot_of(2), slot_of(1)) << "the place is used again";
  streams.cancel(out.ids.at(1));
  taken(1);
  EXPECT_TRUE(loop.requests.empty()) << "but not the id";
  taken(2);
  EXPECT_EQ(loop.requests.size(), 1u);
  answer(asked.id, put_at(11));
  EXPECT_EQ(out.parts[1].size() + out.parts[2].size(), 2u);
  begin(3, quiet(10));
  streams.cancel(out.ids.at(3)); // as for a HEAD
  begin(4, quiet(10));
  EXPECT_EQ(slot_of(3), slot_of(4));
}

} // namespace
} // namespace troupe::net::watch_streams_tests
