// The watch hub beside a storage actor.

#include "actors/messages/ticker_messages.hpp"
#include "actors/storage/storage_actor.hpp"
#include "actors/watch/watch_hub_actor.hpp"
#include "tests/actors/actor_samples.hpp"
#include "tests/actors/actor_stage.hpp"

namespace troupe::test::watch_hub_tests {
namespace {

class watch_hub_test : public testing::Test {
protected:
  void SetUp() override {
    storage = s.spawn(storage_behavior, machine, storage_options{});
    hub = s.spawn(watch_hub_behavior, watch_hub_options{}, storage);
    tick_to(100);
  }
  void tick_to(std::int64_t ms) {
    now = ms;
    raft.tell(storage, at_ms(ms));
    raft.tell(hub, at_ms(ms));
    s.run();
  }
  void put(std::uint64_t index, std::string key) {
    raft.tell(storage, apply_batch{{put_entry(index, std::move(key), "v")}});
    s.run();
  }
  void watch(std::uint64_t id, std::optional<std::uint64_t> from, std::uint64_t index = 0) {
    tell_hub(id, from, index);
    s.run();
  }
  void tell_hub(std::uint64_t id, std::optional<std::uint64_t> from, std::uint64_t index = 0) {
    watch_request w;
    if (from) w.from = revision_t{*from};
    watch_batch b{index_t{index}, {}};
    b.watches.push_back({sink.as<answer_sink_actor>(), id, w, {now, 1'000}});
    raft.tell(hub, std::move(b));
  }
  void watch_key(std::uint64_t id, const std::string& key, std::uint64_t from, bool wait = true) {
    watch_batch b;
    b.watches.push_back(
        {sink.as<answer_sink_actor>(), id, {key, key + '\0', revision_t{from}, {}, wait}, {now, 1'000}});
    raft.tell(hub, std::move(b));
    s.run();
  }
  /// The hub then has told the storage actor which keys it wants.
  void watch_idle_key() {
    watch_key(1, "idle", 1);
    tick_to(200);
    tick_to(500);
  }
  /// A state with this many revisions, as a snapshot has it.
  static std::shared_ptr<storage::state_machine> loaded(int revisions) {
    storage::testing::driver d;
    for (int i = 1; i <= revisions; ++i)
      d.apply(putting("k" + std::to_string(i), "v"));
    return std::make_shared<storage::state_machine>(*storage::testing::copy_of(d.m));
  }
  std::optional<watch_result> answer() {
    auto batches = sink.take<answer_batch>();
    if (batches.empty()) return std::nullopt;
    EXPECT_EQ(batches.size(), 1u);
    return std::get<watch_result>(batches[0].answers.at(0).body);
  }

  std::int64_t now = 0;
  stage s;
  probe raft{s};
  probe sink{s};
  std::shared_ptr<storage::state_machine> machine = std::make_shared<storage::state_machine>();
  storage_actor storage;
  watch_hub_actor hub;
};

TEST_F(watch_hub_test, a_node_that_is_cut_off_refuses_the_watches_that_wait) {
  put(1, "a");
  watch(1, 2);
  watch(2, {}, 2);
  const refusal why{refusal_kind::no_leader, 1'000, "none"};
  raft.tell(hub, watch_batch{{}, {}, {}, why});
  s.run();
  const auto refused = sink.take<answer_batch>().at(0).answers;
  ASSERT_EQ(refused.size(), 2u);
  for (auto& one : refused)
    EXPECT_EQ(std::get<refusal>(one.body), why);
  put(2, "b");
  put(3, "c");
  EXPECT_FALSE(answer()) << "each is answered once";
  watch(3, 3);
  EXPECT_TRUE(answer());
}

TEST_F(watch_hub_test, a_watch_without_a_revision_begins_behind_its_read_index) {
  put(1, "a");
  watch(1, {}, 2); // the entry 2 is committed and not applied here
  EXPECT_FALSE(answer());
  put(2, "b");
  EXPECT_FALSE(answer()) << "the write was acknowledged before the watch began";
  put(3, "c");
  auto r = answer();
  ASSERT_TRUE(r);
  ASSERT_EQ(r->events->size(), 1u);
  EXPECT_EQ(r->events->at(0).changes.at(0).now.key, "c");
}

TEST_F(watch_hub_test, goes_on_from_any_revision) {
  for (std::uint64_t i = 1; i <= 3; ++i)
    put(i, "k" + std::to_string(i));
  watch(1, 2);
  auto r = answer();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->events->size(), 2u);
  EXPECT_EQ(r->revision.value, 3u);
  watch(2, 4);
  EXPECT_FALSE(answer());
  tick_to(200);
  tick_to(1'300);
  r = answer();
  ASSERT_TRUE(r);
  EXPECT_FALSE(r->events);
}

TEST_F(watch_hub_test, writes_of_other_keys_do_not_reach_the_hub) {
  watch_idle_key();
  raft.tell(storage, apply_batch{{put_entry(1, "other", "v")}});
  s.step();
  EXPECT_FALSE(s.step()) << "the storage actor has woken the hub";
  put(2, "idle");
  const auto r = answer().value();
  ASSERT_EQ(r.events->size(), 1u);
  EXPECT_EQ(r.events->at(0).revision.value, 2u);
}

TEST_F(watch_hub_test, writes_of_other_keys_count_as_progress) {
  watch_idle_key();
  put(1, "other");
  watch_key(2, "idle", 1, false);
  EXPECT_EQ(answer().value().revision.value, 1u);
  put(2, "other");
  tick_to(600);
  tick_to(1'300);
  EXPECT_EQ(answer().value().revision.value, 2u);
}

TEST_F(watch_hub_test, a_new_watch_gets_the_writes_that_were_skipped) {
  watch_idle_key();
  put(1, "k");
  tick_to(600);
  put(2, "k"); // the hub has not heard yet that this one was skipped
  watch_key(2, "k", 2);
  EXPECT_EQ(answer().value().events->size(), 1u);
  watch_key(3, "k", 1);
  EXPECT_EQ(answer().value().events->size(), 2u);
}

TEST_F(watch_hub_test, asks_for_prompt_ticks_only_while_it_has_watches) {
  EXPECT_EQ(raft.take<tick_soon>().size(), 0u);
  watch(1, 1);
  EXPECT_EQ(raft.take<tick_soon>().size(), 1u);
  tick_to(200);
  EXPECT_EQ(raft.take<tick_soon>().size(), 1u);
  put(1, "a");
  tick_to(300);
  EXPECT_EQ(raft.take<tick_soon>().size(), 0u);
}

TEST_F(watch_hub_test, finds_changes_that_only_a_snapshot_has_shown) {
  put(1, "a");
  watch(1, 2);
  raft.tell(storage, state_install{loaded(30)});
  s.run();
  auto r = answer();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->events->size(), 29u);
}

TEST_F(watch_hub_test, finds_changes_of_a_snapshot_while_it_looks_for_older_ones) {
  storage = s.spawn(storage_behavior, loaded(12), storage_options{.incarnation = {}, .events_work = 1});
  hub = s.spawn(watch_hub_behavior, watch_hub_options{}, storage);
  watch(1, 13);
  tell_hub(2, 1);
  s.step(); // the hub asks for the changes behind revision 0
  raft.tell(storage, state_install{loaded(20)});
  s.run();
  std::map<std::uint64_t, std::size_t> seen;
  for (auto& batch : sink.take<answer_batch>())
    for (auto& a : batch.answers)
      seen[a.id] = std::get<watch_result>(a.body).events->size();
  EXPECT_EQ(seen, (std::map<std::uint64_t, std::size_t>{{1, 8}, {2, 20}}));
}

TEST_F(watch_hub_test, compaction_does_not_cut_off_who_keeps_up) {
  put(1, "k");
  watch(1, 2);
  // Before the hub asks again, the storage actor applies more writes, compacts, and frees what it may.
  raft.tell(storage, apply_batch{{put_entry(2, "k", "v")}});
  raft.tell(storage, apply_batch{{put_entry(3, "k", "v"), put_entry(4, "k", "v"),
                                  entry_of(5, encode_command(compacting(4)))}});
  tick_to(140);
  EXPECT_EQ(answer().value().revision.value, 2u);
  watch(2, 3);
  const auto r = answer().value();
  ASSERT_EQ(r.code, watch_outcome::ok);
  EXPECT_EQ(r.events->size(), 2u);
}

TEST_F(watch_hub_test, compaction_does_not_cut_off_the_first_watch_while_it_begins) {
  watch(1, {}, 1);
  raft.tell(storage, apply_batch{{put_entry(1, "k", "v")}});
  raft.tell(storage, apply_batch{{put_entry(2, "k", "v"), entry_of(3, encode_command(compacting(2)))}});
  tick_to(140);
  const auto r = answer().value();
  ASSERT_EQ(r.code, watch_outcome::ok);
  EXPECT_EQ(r.events->size(), 1u);
}

TEST_F(watch_hub_test, a_hub_that_does_not_keep_up_holds_the_history_only_for_a_while) {
  raft.tell(storage, keep_events{revision_t{0}});
  raft.tell(storage, apply_batch{{put_entry(1, "k", "v"), put_entry(2, "k", "v"),
                                  entry_of(3, encode_command(compacting(2)))}});
  do {
    raft.tell(storage, keep_events{revision_t{0}});
    tick_to(now + 100);
  } while (machine->history_bytes() > 0 && now < 60'000);
  EXPECT_GT(now, 10'000);
  EXPECT_LT(now, 21'000);
}

TEST_F(watch_hub_test, a_watch_that_cannot_begin_is_refused_in_time) {
  watch(1, {}, 5);
  tick_to(200);
  tick_to(1'300);
  EXPECT_EQ(std::get<refusal>(sink.take<answer_batch>().at(0).answers.at(0).body).kind,
            refusal_kind::timed_out);
}

} // namespace
} // namespace troupe::test::watch_hub_tests
