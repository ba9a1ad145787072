// Reads and searches that wait for their read index, and checks that a node still leads.

#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::raft_reads_tests {
namespace {

class raft_reads_test : public testing::Test {
protected:
  void SetUp() override {
    n1.on_output = [this](raft::output& out) { reads.process(out); };
  }
  void accept(std::uint64_t id, consistency mode = consistency::linearizable,
              std::uint32_t timeout_ms = 5'000) {
    auto r = get_request(id, "k", mode, timeout_ms);
    reads.accept(r, std::get<read_request>(r.body), {});
  }
  void accept_search(std::uint64_t id) { reads.accept({id, 5'000, search_request{}}, search_request{}, {}); }
  static std::vector<std::uint64_t> ids_of(const query_batch& batch) {
    std::vector<std::uint64_t> out;
    for (auto& q : batch.queries)
      out.push_back(q.id);
    return out;
  }
  using ids = std::vector<std::uint64_t>;

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  client_reads reads{n1.ctx};
};

TEST_F(raft_reads_test, those_that_arrive_together_are_passed_on_together) {
  group.elect("n1");
  accept(1);
  accept(2);
  accept_search(3);
  reads.submit();
  EXPECT_TRUE(n1.out.drain<query_batch>().empty()) << "a majority has yet to confirm the leader";
  group.settle();
  auto queries = n1.out.drain<query_batch>();
  ASSERT_EQ(queries.size(), 1u);
  EXPECT_EQ(ids_of(queries[0]), (ids{1, 2}));
  EXPECT_EQ(queries[0].index, n1.ctx.core->commit());
  auto searches = n1.out.drain<search_batch>();
  ASSERT_EQ(searches.size(), 1u);
  EXPECT_EQ(searches[0].searches.at(0).id, 3u);
  EXPECT_EQ(searches[0].index, n1.ctx.core->commit());
}

TEST_F(raft_reads_test, a_follower_asks_the_leader) {
  group.elect("n2");
  accept(1);
  reads.submit();
  group.settle();
  ASSERT_EQ(n1.out.drain<query_batch>().size(), 1u);
}

TEST_F(raft_reads_test, stale_reads_searches_and_watches_wait_until_the_log_is_replayed) {
  group.elect("n1");
  n1.ctx.replay = {index_t{7}, index_t{7}};
  n1.ctx.facts.applied = index_t{6};
  accept(1, consistency::stale);
  accept(2, consistency::stale, 0);
  search_request search;
  search.freshness = consistency::stale;
  reads.accept({3, 5'000, search}, search, {});
  watch_request watch;
  watch.from = revision_t{1};
  reads.accept({4, 5'000, watch}, watch, {});
  n1.out.messages.clear();
  reads.submit();
  EXPECT_TRUE(n1.out.messages.empty());
  ++n1.ctx.now_ms;
  reads.refuse_overdue();
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::not_ready);

  n1.ctx.facts.applied = index_t{7};
  reads.submit_stale();
  EXPECT_EQ(ids_of(n1.out.drain<query_batch>().at(0)), ids{1});
  EXPECT_EQ(n1.out.drain<search_batch>().at(0).index, index_t{7});
  EXPECT_EQ(n1.out.drain<watch_batch>().size(), 1u);
}

TEST_F(raft_reads_test, a_stale_backup_waits_until_the_log_is_replayed) {
  snapshot_schedule snapshots{n1.ctx, {}};
  n1.ctx.replay = {index_t{7}, index_t{7}};
  const backup_request backup{1, index_t{1}, 0};
  for (const std::uint64_t applied : {6u, 7u}) {
    n1.ctx.facts.applied = index_t{applied};
    snapshots.accept({applied, 5'000, backup}, backup, {});
    EXPECT_EQ(n1.out.drain<snapshot_trigger>().size(), applied - 6);
  }
}

TEST_F(raft_reads_test, a_single_voter_that_cannot_write_answers_from_what_it_knows_to_be_committed) {
  n1.ctx.replay = {index_t{5}, index_t{7}};
  n1.ctx.facts.applied = index_t{5};
  accept(1, consistency::stale);
  reads.submit();
  EXPECT_TRUE(n1.out.drain<query_batch>().empty());
  n1.ctx.log.disk_full = true;
  reads.submit();
  EXPECT_EQ(n1.out.drain<query_batch>().size(), 1u);
}

TEST_F(raft_reads_test, a_stale_read_asks_nobody) {
  accept(1, consistency::stale);
  accept(2, consistency::stale);
  reads.submit();
  auto queries = n1.out.drain<query_batch>();
  ASSERT_EQ(queries.size(), 1u);
  EXPECT_EQ(ids_of(queries[0]), (ids{1, 2}));
  EXPECT_EQ(queries[0].index, index_t{});
}

TEST_F(raft_reads_test, a_watch_goes_on_only_where_a_leader_is_known) {
  watch_request goes_on;
  goes_on.from = revision_t{7};
  reads.accept({1, 5'000, goes_on}, goes_on, {});
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::no_leader) << "it would say that nothing happens";
  group.elect("n2");
  reads.accept({2, 5'000, goes_on}, goes_on, {});
  reads.submit();
  EXPECT_EQ(n1.out.drain<watch_batch>().size(), 1u) << "without asking the leader";
  reads.accept({3, 5'000, watch_request{}}, watch_request{}, {});
  reads.submit();
  EXPECT_TRUE(n1.out.drain<watch_batch>().empty());
  group.settle();
  EXPECT_EQ(n1.out.drain<watch_batch>().size(), 1u);
}

TEST_F(raft_reads_test, reads_wait_for_a_leader) {
  accept(1);
  reads.submit();
  group.settle();
  EXPECT_TRUE(n1.out.drain<query_batch>().empty());
  group.elect("n1");
  reads.submit();
  group.settle();
  EXPECT_EQ(n1.out.drain<query_batch>().size(), 1u);
}

TEST_F(raft_reads_test, reads_of_a_leader_that_is_deposed_ask_again) {
  group.elect("n1");
  group.isolate("n1");
  accept(1);
  reads.submit();
  accept(2);
  reads.submit();
  group.pass(100); // it steps down, and another node is elected
  EXPECT_FALSE(n1.ctx.leads());
  EXPECT_TRUE(n1.out.drain<query_batch>().empty()) << "nobody confirmed it";
  group.heal();
  group.pass(100);
  ASSERT_TRUE(n1.ctx.has_leader());
  reads.submit();
  group.settle();
  auto queries = n1.out.drain<query_batch>();
  ASSERT_EQ(queries.size(), 1u);
  EXPECT_EQ(ids_of(queries[0]), (ids{1, 2}));
}

TEST_F(raft_reads_test, the_number_of_waiting_reads_is_bounded) {
  raft_options o = n1.ctx.options;
  o.reads_max = 2;
  o.searches_max = 1;
  raft_context small{o, n1.out, {}};
  client_reads few{small};
  auto accept_one = [&](std::uint64_t id) {
    auto r = get_request(id, "k", consistency::linearizable, 100);
    few.accept(r, std::get<read_request>(r.body), {});
    small.answers.flush(&small.out);
  };
  for (std::uint64_t id = 1; id <= 3; ++id)
    accept_one(id);
  EXPECT_FALSE(n1.answer_to(2));
  EXPECT_EQ(n1.refusal_of(3), refusal_kind::overloaded);
  few.accept({4, 5'000, search_request{}}, search_request{}, {});
  few.accept({5, 5'000, search_request{}}, search_request{}, {});
  small.answers.flush(&small.out);
  EXPECT_FALSE(n1.answer_to(4)) << "searches have a limit of their own";
  EXPECT_EQ(n1.refusal_of(5), refusal_kind::overloaded);
  for (small.now_ms = 100; small.now_ms <= 200; small.now_ms += 100)
    few.refuse_overdue();
  accept_one(6);
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::no_leader);
  EXPECT_FALSE(n1.answer_to(6)) << "those whose time is over leave room";
}

TEST_F(raft_reads_test, read_only_transactions_are_bounded_by_their_decoded_size) {
  const transaction gets{{}, std::vector<operation>(1'000, get_operation{"k"}), {}};
  const write_request w{encode_command({{}, {}, transaction{{}, {gets}, {}}})};
  raft_options o = n1.ctx.options;
  o.writes_bytes_max = 1'500 * sizeof(operation);
  ASSERT_LT(3 * w.command.size(), o.writes_bytes_max);
  raft_context small{o, n1.out, {}};
  small.facts.level = levels::rich_transactions;
  client_reads few{small};
  const auto accept_one = [&](std::uint64_t id) {
    EXPECT_TRUE(few.accept_read_only({id, 100, w}, w, {}));
    small.answers.flush(&small.out);
  };
  accept_one(1);
  accept_one(2);
  EXPECT_FALSE(n1.answer_to(1));
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::overloaded);
  for (small.now_ms = 100; small.now_ms <= 200; small.now_ms += 100)
    few.refuse_overdue();
  accept_one(3);
  EXPECT_FALSE(n1.answer_to(3)) << "one that is gone leaves room";
}

TEST_F(raft_reads_test, while_the_cluster_forms_the_reason_names_what_is_missing) {
  raft_context forming{n1.ctx.options, n1.out, {}};
  forming.forming = {{member_status{}}, "n3 at n3:7000", "n2 lists other nodes"};
  client_reads early{forming};
  auto r = get_request(1, "k", consistency::linearizable, 100);
  early.accept(r, std::get<read_request>(r.body), {});
  for (forming.now_ms = 100; forming.now_ms <= 200; forming.now_ms += 100)
    early.refuse_overdue();
  forming.answers.flush(&forming.out);
  auto a = n1.answer_to(1);
  ASSERT_TRUE(a);
  EXPECT_EQ(refusal_in(*a), refusal_kind::no_leader);
  EXPECT_EQ(std::get<refusal>(a->body).detail,
            "the cluster has not formed yet: it is waiting for n3 at n3:7000; n2 lists other nodes; the "
            "request was not applied");
}

TEST_F(raft_reads_test, overdue_reads_are_answered_whether_they_have_asked_or_not) {
  group.elect("n1");
  group.isolate("n1");
  accept(1, consistency::linearizable, 100);
  accept(2, consistency::linearizable, 200);
  reads.submit();
  accept(3, consistency::linearizable, 100);
  n1.ctx.now_ms = 60'000;
  reads.refuse_overdue();
  EXPECT_FALSE(n1.answer_to(1)) << "their time begins with the tick after they came";
  n1.ctx.now_ms += 100;
  reads.refuse_overdue();
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::timed_out);
  EXPECT_FALSE(n1.answer_to(2));
  EXPECT_EQ(n1.refusal_of(3), refusal_kind::timed_out);
  group.heal();
  group.pass(10);
  auto queries = n1.out.drain<query_batch>();
  ASSERT_EQ(queries.size(), 1u);
  EXPECT_EQ(ids_of(queries[0]), ids{2});
}

TEST_F(raft_reads_test, a_leader_is_confirmed_by_a_majority_only) {
  group.elect("n1");
  std::vector<bool> confirmed;
  reads.confirm_leadership([&](auto index) { confirmed.push_back(index.has_value()); });
  group.settle();
  EXPECT_EQ(confirmed, std::vector{true});
  group.isolate("n1");
  reads.confirm_leadership([&](auto index) { confirmed.push_back(index.has_value()); });
  group.settle();
  EXPECT_EQ(confirmed.size(), 1u);
  group.pass(100);
  EXPECT_EQ(confirmed, (std::vector{true, false}));
}

} // namespace
} // namespace troupe::test::raft_reads_tests
