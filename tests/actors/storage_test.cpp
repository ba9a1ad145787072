// The storage actor: whose results it reports, which reads wait and for what, read views and their leases.

#include "actors/messages/raft_messages.hpp"
#include "actors/side_worker_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "storage/snapshots/snapshot_loader.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/actors/actor_samples.hpp"
#include "tests/actors/actor_stage.hpp"

namespace troupe::test::storage_tests {
namespace {

constexpr incarnation_t mine{77};

class storage_actor_test : public testing::Test {
protected:
  void SetUp() override {
    storage_options o;
    o.incarnation = mine;
    o.read_work = 3 * storage::work::of_visit;
    o.apply_work = 1'000 * storage::work::of_write;
    o.side_worker = s.spawn(side_worker_behavior);
    o.read_view_lease_ms = 1'000;
    o.supervisor = supervisor.as<supervisor_actor>();
    actor = s.spawn(storage_behavior, machine, o);
    tick_to(100);
  }
  void tick_to(std::int64_t ms) {
    now = ms;
    raft.tell(actor, at_ms(ms));
    s.run();
  }
  void apply(std::vector<entry> entries) {
    raft.tell(actor, apply_batch{std::move(entries)});
    s.run();
  }
  void put_many(std::uint64_t first, std::uint64_t count, std::size_t bytes = 10) {
    std::vector<entry> batch;
    for (std::uint64_t i = first; i < first + count; ++i)
      batch.push_back(put_entry(i, "k" + std::to_string(i), std::string(bytes, 'v')));
    apply(std::move(batch));
  }
  void read(std::uint64_t id, std::string key, std::uint64_t index, std::optional<revision_t> at = {},
            std::int64_t timeout_ms = 1'000) {
    query_batch b{index_t{index}, {}};
    b.queries.push_back({sink.as<answer_sink_actor>(), id, get_query{std::move(key), at}, {now, timeout_ms}});
    raft.tell(actor, std::move(b));
    s.run();
  }
  /// Asks for one key and the count of all. The actor does not run yet.
  void ask_count(std::uint64_t at) {
    range_query page;
    page.limit = 1;
    page.at = revision_t{at};
    page.count = count_mode::with_items;
    query_batch b;
    b.queries.push_back({sink.as<answer_sink_actor>(), at, page, {now, 1'000}});
    raft.tell(actor, std::move(b));
  }
  std::vector<answer> answers() {
    std::vector<answer> out;
    for (auto& b : sink.take<answer_batch>())
      out.insert(out.end(), b.answers.begin(), b.answers.end());
    return out;
  }
  read_view_opened read_view() {
    caller.tell(actor, open_read_view_request{});
    s.run();
    return caller.last<read_view_opened>();
  }
  read_view_chunk pull(std::uint64_t number) {
    caller.tell(actor, read_view_pull{number});
    s.run();
    return caller.last<read_view_chunk>();
  }

  std::int64_t now = 0;
  stage s;
  probe raft{s};
  probe sink{s};
  probe caller{s};
  probe supervisor{s};
  std::shared_ptr<storage::state_machine> machine = std::make_shared<storage::state_machine>();
  storage_actor actor;
};

TEST_F(storage_actor_test, reports_results_of_this_process_only) {
  apply({put_entry(1, "a", "1", {mine, 5}), put_entry(2, "b", "2", {incarnation_t{78}, 6}),
         put_entry(3, "c", "3", {mine, 0}), put_entry(4, "d", "4", {mine, 9})});
  auto notice = raft.last<applied_notice>();
  ASSERT_EQ(notice.results.size(), 2u);
  EXPECT_EQ(notice.results[0].first, 5u);
  EXPECT_EQ(notice.results[0].second.revision, revision_t{1});
  EXPECT_EQ(notice.results[1].first, 9u);
  EXPECT_EQ(notice.results[1].second.revision, revision_t{4});
  EXPECT_EQ(notice.facts.applied, index_t{4});
  EXPECT_EQ(notice.facts.keys, 4u);
}

TEST_F(storage_actor_test, writes_and_short_counts_pass_a_long_count) {
  put_many(1, 100);
  ask_count(10);
  ask_count(99);
  raft.tell(actor, apply_batch{{put_entry(101, "a", "1")}});
  ask_count(101);
  s.run();
  std::vector<std::uint64_t> counts;
  for (auto& a : answers()) {
    auto& page = std::get<query_result>(a.body);
    EXPECT_EQ(page.items.at(0).key, a.id == 101 ? "a" : "k1");
    counts.push_back(page.count.value());
  }
  EXPECT_EQ(counts, (std::vector<std::uint64_t>{99, 101, 10}));
}

TEST_F(storage_actor_test, a_count_that_has_begun_outlasts_a_compaction) {
  put_many(1, 100);
  ask_count(10);
  ask_count(50);
  auto compaction = put_entry(101, "a", "1");
  compaction.payload = encode_command({{}, {}, compact_history{revision_t{50}}});
  apply({compaction});
  const auto both = answers();
  ASSERT_EQ(both.size(), 2u);
  for (const auto& one : both)
    EXPECT_EQ(std::get<query_result>(one.body).count, one.id);
}

TEST_F(storage_actor_test, a_read_passes_a_long_batch_of_entries) {
  std::vector<entry> batch;
  for (std::uint64_t i = 1; i <= 3'000; ++i)
    batch.push_back(put_entry(i, "k", std::to_string(i)));
  raft.tell(actor, apply_batch{std::move(batch)});
  read(7, "k", 0);
  EXPECT_LE(std::stoi(value_in(answers().at(0)).value()), 1'000);
  EXPECT_EQ(raft.last<applied_notice>().facts.applied, index_t{3'000});
}

TEST_F(storage_actor_test, a_get_of_the_newest_value_passes_many_gets_of_old_ones) {
  put_many(1, 2);
  query_batch batch;
  const auto add = [&](std::uint64_t id, std::optional<revision_t> at) {
    batch.queries.push_back({sink.as<answer_sink_actor>(), id, get_query{"k1", at}, {now, 1'000}});
  };
  for (std::uint64_t id = 1; id <= 100; ++id)
    add(id, revision_t{1});
  add(0, std::nullopt);
  raft.tell(actor, std::move(batch));
  s.run();
  const auto all = answers();
  ASSERT_EQ(all.size(), 101U);
  EXPECT_LT(std::ranges::find(all, 0U, &answer::id) - all.begin(), 50);
}

TEST_F(storage_actor_test, one_turn_estimates_only_as_much_work_as_it_could_apply) {
  transaction bulk;
  for (int i = 0; i < 600; ++i)
    bulk.success.push_back(storage::testing::put_of("k" + std::to_string(i), "v"));
  caller.tell(actor, work_request{std::vector(10, encode_command(command_of(bulk))), INT64_MAX});
  s.run();
  EXPECT_EQ(caller.last<work_estimates>().of_commands.size(), 2U);
}

TEST_F(storage_actor_test, a_costly_entry_is_applied_aside_and_no_read_sees_half_of_it) {
  const probe aside{s};
  storage_options o;
  o.apply_work = 10 * storage::work::of_write;
  o.side_worker = aside.as<side_worker_actor>();
  machine = std::make_shared<storage::state_machine>();
  actor = s.spawn(storage_behavior, machine, o);
  transaction bulk;
  for (int i = 0; i < 100; ++i)
    bulk.success.push_back(storage::testing::put_of("k" + std::to_string(i), "bulk"));
  apply({put_entry(1, "k0", "before"), entry_of(2, encode_command(command_of(bulk))), put_entry(3, "z", "")});
  EXPECT_EQ(machine->applied(), index_t{1}) << "the thread of the actor has not done it";
  read(7, "k0", 0);
  EXPECT_TRUE(answers().empty());
  const auto job = aside.log().at(0);
  job.as<long_job>().run();
  aside.reply(job, long_job_done{});
  s.run();
  EXPECT_EQ(value_in(answers().at(0)), "bulk");
  EXPECT_EQ(machine->applied(), index_t{3});
}

TEST_F(storage_actor_test, a_count_begins_again_in_an_installed_snapshot) {
  put_many(1, 100);
  auto newer = std::make_shared<storage::state_machine>();
  for (std::uint64_t i = 1; i <= 5'000; ++i)
    newer->apply(put_entry(i, "k" + std::to_string(i), "v"));
  ask_count(10);
  caller.tell(actor, state_install{newer});
  s.run();
  EXPECT_EQ(std::get<query_result>(answers().at(0).body).count, 10u);
}

TEST_F(storage_actor_test, a_count_ends_at_its_deadline) {
  put_many(1, 100);
  ask_count(10);
  raft.tell(actor, at_ms(200));
  tick_to(5'000);
  const auto all = answers();
  ASSERT_EQ(all.size(), 1u);
  EXPECT_EQ(std::get<refusal>(all[0].body).kind, refusal_kind::timed_out);
}

TEST_F(storage_actor_test, entries_that_are_applied_already_are_skipped) {
  apply({put_entry(1, "a", "1"), put_entry(2, "a", "2")});
  apply({put_entry(2, "a", "2", {mine, 3}), put_entry(3, "a", "3", {mine, 4})});
  auto notice = raft.last<applied_notice>();
  EXPECT_EQ(notice.facts.revision, revision_t{3});
  ASSERT_EQ(notice.results.size(), 1u);
  EXPECT_EQ(notice.results[0].first, 4u);
}

TEST_F(storage_actor_test, an_entry_of_a_later_version_ends_the_node_before_it_is_applied) {
  auto newer = put_entry(2, "b", "2", {mine, 4});
  newer.payload = blob{"\x7f what this version does not know"};
  apply({put_entry(1, "a", "1"), newer, put_entry(3, "c", "3")});
  auto end = supervisor.last<fatal_failure>();
  EXPECT_EQ(end.code, exit_code::refused);
  EXPECT_NE(end.why.find("entry 2 of the log was written by a later version"), std::string::npos) << end.why;
  EXPECT_EQ(machine->applied(), index_t{1});
  apply({put_entry(4, "d", "4")});
  EXPECT_EQ(machine->applied(), index_t{1}) << "nor is anything behind it";
  EXPECT_EQ(machine->revision(), revision_t{1});
}

TEST_F(storage_actor_test, a_pin_that_is_older_than_the_clock_has_a_whole_lease) {
  auto fresh = s.spawn(storage_behavior, std::make_shared<storage::state_machine>(), storage_options{});
  caller.tell(fresh, open_read_view_request{});
  s.run();
  raft.tell(fresh, at_ms(10'000'000));
  s.run();
  caller.tell(fresh, read_view_pull{caller.last<read_view_opened>().number});
  s.run();
  EXPECT_TRUE(caller.last<read_view_chunk>().ok);
}

TEST_F(storage_actor_test, a_read_waits_for_its_index) {
  apply({put_entry(1, "a", "old")});
  read(7, "a", 2);
  EXPECT_TRUE(answers().empty());
  apply({put_entry(2, "a", "new")});
  auto got = answers();
  ASSERT_EQ(got.size(), 1u);
  EXPECT_EQ(got[0].id, 7u);
  EXPECT_EQ(value_in(got[0]), "new");
}

TEST_F(storage_actor_test, a_read_of_a_reached_index_is_answered_at_once) {
  apply({put_entry(1, "a", "x")});
  read(7, "a", 1);
  read(8, "absent", 0);
  auto got = answers();
  ASSERT_EQ(got.size(), 2u);
  EXPECT_EQ(value_in(got[0]), "x");
  EXPECT_EQ(value_in(got[1]), std::nullopt);
  EXPECT_TRUE(std::holds_alternative<query_result>(got[1].body));
}

TEST_F(storage_actor_test, a_read_of_a_future_revision_waits_for_it) {
  apply({put_entry(1, "a", "1")});
  read(7, "a", 1, revision_t{3});
  apply({put_entry(2, "a", "2")});
  EXPECT_TRUE(answers().empty());
  apply({put_entry(3, "a", "3"), put_entry(4, "a", "4")});
  auto got = answers();
  ASSERT_EQ(got.size(), 1u);
  EXPECT_EQ(value_in(got[0]), "3");
}

TEST_F(storage_actor_test, a_read_can_wait_for_an_index_and_then_for_a_revision) {
  read(7, "a", 1, revision_t{2});
  apply({put_entry(1, "a", "1")});
  EXPECT_TRUE(answers().empty());
  apply({put_entry(2, "a", "2")});
  auto got = answers();
  ASSERT_EQ(got.size(), 1u);
  EXPECT_EQ(value_in(got[0]), "2");
}

TEST_F(storage_actor_test, waiting_reads_end_at_their_deadline) {
  read(7, "a", 5, {}, 300);
  read(8, "a", 0, revision_t{9}, 400);
  tick_to(60'000);
  EXPECT_TRUE(answers().empty()) << "the node was halted when they came";
  tick_to(60'299);
  EXPECT_TRUE(answers().empty());
  tick_to(60'300);
  auto got = answers();
  ASSERT_EQ(got.size(), 1u);
  EXPECT_EQ(got[0].id, 7u);
  EXPECT_EQ(refusal_in(got[0]), refusal_kind::timed_out);
  tick_to(60'400);
  got = answers();
  ASSERT_EQ(got.size(), 1u);
  EXPECT_NE(std::get<refusal>(got[0].body).detail.find("revision 9"), std::string::npos);
  put_many(1, 9);
  EXPECT_TRUE(answers().empty()) << "answered twice";
}

TEST_F(storage_actor_test, a_pin_is_one_state_while_writes_go_on) {
  put_many(1, 30);
  auto ticket = read_view();
  ASSERT_NE(ticket.number, 0u);
  EXPECT_EQ(ticket.meta.index, index_t{30});
  auto digest = digest_of(*machine);
  storage::snapshot_loader loader{ticket.meta};
  for (std::uint64_t next = 31;; ++next) {
    apply({put_entry(next, "k1", "later")});
    auto chunk = pull(ticket.number);
    ASSERT_TRUE(chunk.ok);
    ASSERT_TRUE(loader.add(chunk.part.bytes));
    if (chunk.done) break;
  }
  auto copy = loader.finish();
  ASSERT_TRUE(copy) << copy.error().detail;
  EXPECT_EQ(digest_of(*copy), digest);
  EXPECT_NE(digest_of(*machine), digest);
}

TEST_F(storage_actor_test, a_large_state_comes_in_chunks) {
  put_many(1, 50, 100'000);
  auto ticket = read_view();
  std::size_t chunks = 0;
  for (read_view_chunk c; !c.done; ++chunks) {
    c = pull(ticket.number);
    ASSERT_TRUE(c.ok);
    EXPECT_LE(c.part.bytes.size(), storage::chunk_bytes + 101'000);
  }
  EXPECT_GE(chunks, 4u);
}

TEST_F(storage_actor_test, a_released_pin_is_gone) {
  put_many(1, 3);
  auto ticket = read_view();
  EXPECT_EQ(machine->read_views(), 1u);
  caller.tell(actor, close_read_view{ticket.number});
  s.run();
  EXPECT_EQ(machine->read_views(), 0u);
  EXPECT_FALSE(pull(ticket.number).ok);
}

TEST_F(storage_actor_test, a_pin_that_nobody_pulls_from_is_given_up) {
  put_many(1, 50, 100'000);
  auto ticket = read_view();
  tick_to(60'000); // the node was halted
  tick_to(60'999);
  EXPECT_TRUE(pull(ticket.number).ok); // the lease begins anew
  tick_to(61'050);
  tick_to(62'049);
  EXPECT_EQ(machine->read_views(), 1u);
  tick_to(62'050);
  EXPECT_EQ(machine->read_views(), 0u);
  EXPECT_FALSE(pull(ticket.number).ok);
}

TEST_F(storage_actor_test, pins_are_few) {
  put_many(1, 3);
  for (std::size_t i = 0; i < storage::read_views_max; ++i)
    EXPECT_NE(read_view().number, 0u);
  EXPECT_EQ(read_view().number, 0u);
  tick_to(4'000);
  tick_to(5'000);
  EXPECT_NE(read_view().number, 0u);
}

TEST_F(storage_actor_test, an_installed_state_answers_what_waited_for_it) {
  put_many(1, 2);
  auto old_read_view = read_view();
  read(7, "k9", 9);
  storage::testing::driver other;
  for (int i = 1; i <= 9; ++i)
    other.apply(putting("k" + std::to_string(i), "installed"));
  caller.tell(actor, state_install{std::make_shared<storage::state_machine>(std::move(other.m))});
  s.run();
  EXPECT_EQ(caller.last<storage_facts>().applied, index_t{9});
  auto got = answers();
  ASSERT_EQ(got.size(), 1u);
  EXPECT_EQ(value_in(got[0]), "installed");
  EXPECT_TRUE(pull(old_read_view.number).ok) << "a read view outlives the state that was replaced";
  apply({put_entry(9, "k9", "covered", {mine, 1}), put_entry(10, "k10", "next", {mine, 2})});
  EXPECT_EQ(raft.last<applied_notice>().facts.applied, index_t{10});
  ASSERT_EQ(raft.last<applied_notice>().results.size(), 1u);
}

} // namespace
} // namespace troupe::test::storage_tests
