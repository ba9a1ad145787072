// Writes of a node's callers, from their acceptance to their answer.

#include "actors/raft/requests/client_writes.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::raft_writes_tests {
namespace {

class raft_writes_test : public testing::Test {
protected:
  void accept(std::uint64_t id, std::uint32_t timeout_ms = 5'000) {
    accept(put_request(id, "k", "v", timeout_ms));
  }
  void accept(const request& r) {
    writes.accept(r, std::get<write_request>(r.body), {});
    writes.submit_accepted();
  }
  /// Of a value that may have 8 MiB, so that 32 fill writes_bytes_max. The storage actor estimates each at
  /// once, unless `work` is none.
  void accept_patches(std::uint64_t count, std::optional<storage::work_t> work = storage::work::of_write) {
    const command c{{}, {}, transaction{{}, {merge_patch_operation{"k", blob{"{}"}}}, {}}};
    for (auto* node : {&n1, &n2})
      node->ctx.facts.level = levels::rich_transactions;
    for (std::uint64_t id = 1; id <= count; ++id) {
      accept({id, 5'000, write_request{encode_command(c)}});
      if (work && !n1.out.drain<work_request>().empty()) writes.estimated({{*work}});
    }
  }
  void time_is(std::int64_t ms) {
    n1.ctx.now_ms = ms;
    writes.refuse_overdue();
  }
  /// Reports the results of the entries that this process proposed, as the storage actor does.
  void apply() {
    group.settle();
    std::vector<std::pair<std::uint64_t, command_result>> results;
    for (auto& e : std::exchange(n1.applied, {}))
      if (e.from.incarnation == n1.ctx.options.incarnation) results.emplace_back(e.from.number, result);
    writes.applied(results);
  }
  /// Hands n2 what n1 has sent it.
  std::size_t deliver_to_n2() {
    auto sent = n1.out.drain<forward_proposals>("n2");
    for (auto& batch : sent)
      propose_forwarded(n2.ctx, node_id{"n1"}, batch);
    return sent.size();
  }
  bool is_applied(std::uint64_t id) {
    auto a = n1.answer_to(id);
    return a && std::holds_alternative<command_result>(a->body);
  }

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  group_node& n2 = group.at("n2");
  client_writes writes{n1.ctx};
  command_result result;
};

TEST_F(raft_writes_test, the_leader_proposes_and_answers_when_it_applies) {
  group.elect("n1");
  accept(7);
  EXPECT_FALSE(n1.answer_to(7));
  apply();
  EXPECT_TRUE(is_applied(7));
}

TEST_F(raft_writes_test, a_small_put_waits_for_one_costly_write_and_not_for_all) {
  group.elect("n1");
  n1.applied.clear();
  accept_patches(32, n1.ctx.options.write_work.window);
  accept(100);
  group.settle();
  ASSERT_EQ(n1.applied.size(), 2U);
  EXPECT_EQ(n1.applied[1].payload, encode_command(putting("k", "v")));
  for (std::uint64_t id = 1; id <= 32; ++id) {
    EXPECT_FALSE(is_applied(id)) << "they go in their order, one at a time";
    apply();
    EXPECT_TRUE(is_applied(id));
  }
}

TEST_F(raft_writes_test, only_costly_writes_wait_while_a_voter_has_a_backlog) {
  group.elect("n1");
  writes.peer_reported(node_id{"n2"}, {true});
  accept_patches(1, n1.ctx.options.write_work.window);
  accept(100);
  apply();
  EXPECT_TRUE(is_applied(100));
  EXPECT_FALSE(n1.answer_to(1));
  writes.peer_reported(node_id{"n2"}, {false});
  apply();
  EXPECT_TRUE(is_applied(1));
}

TEST_F(raft_writes_test, a_few_large_puts_pass_the_backlog_of_a_voter) {
  group.elect("n1");
  writes.peer_reported(node_id{"n2"}, {true});
  for (std::uint64_t id = 1; id <= 3; ++id) {
    accept(put_request(id, "k", std::string(500'000, 'v'), 5'000));
    apply();
    EXPECT_EQ(is_applied(id), id < 3);
  }
}

TEST_F(raft_writes_test, a_voter_that_keeps_its_backlog_is_waited_for_only_once) {
  group.elect("n1");
  writes.peer_reported(node_id{"n2"}, {true});
  accept_patches(3, n1.ctx.options.write_work.window);
  time_is(apply_backlogs::wait_ms_max - 1);
  apply();
  EXPECT_FALSE(n1.answer_to(1));
  time_is(apply_backlogs::wait_ms_max);
  for (std::uint64_t id = 1; id <= 3; ++id) {
    apply();
    EXPECT_TRUE(is_applied(id));
    time_is(n1.ctx.now_ms + 100);
  }
}

TEST_F(raft_writes_test, only_a_majority_is_waited_for_most_of_the_time) {
  const auto waits_until_given_up = [this](const std::vector<std::string>& slow) {
    apply_backlogs backlogs{n1.ctx};
    n1.ctx.now_ms = 0;
    for (int waits = 0; waits < 100; ++waits) {
      for (const auto& name : slow)
        backlogs.peer_reported(node_id{name}, {true});
      n1.ctx.now_ms += 100;
      backlogs.time_passed(true);
      if (backlogs.charge() == 0) return waits + 1;
      for (const auto& name : slow)
        backlogs.peer_reported(node_id{name}, {false});
    }
    return -1;
  };
  EXPECT_EQ(waits_until_given_up({"n2"}), apply_backlogs::patience_ms / 100);
  EXPECT_EQ(waits_until_given_up({"n2", "n3"}), -1);
}

TEST_F(raft_writes_test, a_voter_reports_entries_that_wait_for_a_whole_tick_and_when_they_are_applied) {
  const auto reports = [this] {
    std::vector<bool> found;
    for (const auto& one : n1.out.drain<apply_backlog>("n2"))
      found.push_back(one.exists);
    return found;
  };
  writes.backlogs().applying(index_t{5});
  time_is(50);
  EXPECT_TRUE(reports().empty());
  time_is(100);
  time_is(150);
  EXPECT_EQ(reports(), std::vector{true});
  n1.ctx.facts.applied = index_t{5};
  apply();
  EXPECT_EQ(reports(), std::vector{false});
}

TEST_F(raft_writes_test, patches_of_small_values_go_on_together_when_their_work_is_known) {
  group.elect("n1");
  n1.applied.clear();
  accept_patches(10, std::nullopt);
  ASSERT_EQ(n1.out.drain<work_request>().size(), 1U);
  writes.estimated({{storage::work::of_write}});
  EXPECT_EQ(n1.out.drain<work_request>().at(0).commands.size(), 8U);
  writes.estimated({std::vector(3, storage::work::of_write)}); // The turn of the storage actor has ended.
  EXPECT_EQ(n1.out.drain<work_request>().at(0).commands.size(), 5U);
  writes.estimated({std::vector(5, storage::work::of_write)});
  group.settle();
  EXPECT_EQ(n1.applied.size(), 10U);
}

TEST_F(raft_writes_test, a_costly_write_whose_time_ends_in_the_queue_was_certainly_not_applied) {
  group.elect("n1");
  accept_patches(2, n1.ctx.options.write_work.window);
  time_is(1);
  time_is(5'001);
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::outcome_unknown);
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::overloaded);
}

TEST_F(raft_writes_test, only_the_bulk_writes_of_congested_keys_wait_for_the_indexer) {
  group.elect("n1");
  const auto accept_bulk = [this](std::uint64_t id, const std::string& prefix,
                                  std::uint32_t timeout_ms = 60'000) {
    transaction bulk;
    for (std::size_t i = 0; i < write_summary::bulk_operations; ++i)
      bulk.success.push_back(storage::testing::put_of(prefix + std::to_string(i), "v"));
    accept({id, timeout_ms, write_request{encode_command(command_of(bulk))}});
    apply();
  };
  writes.paced().congestion_changed(key_ranges{{"k"}});
  accept(1);
  accept_bulk(2, "elsewhere");
  accept_bulk(3, "k");
  EXPECT_TRUE(is_applied(1) && is_applied(2));
  EXPECT_FALSE(n1.answer_to(3));
  writes.paced().congestion_changed({});
  EXPECT_TRUE(is_applied(3));

  writes.paced().congestion_changed(key_ranges{{"k"}});
  accept_bulk(4, "k");
  accept_bulk(5, "k", 1'000);
  time_is(1);
  time_is(250);
  EXPECT_TRUE(is_applied(5)) << "after a quarter of its timeout, the C++ client would try another node";
  EXPECT_FALSE(n1.answer_to(4));
  time_is(1 + paced_answers::wait_ms_max);
  EXPECT_TRUE(is_applied(4)) << "an indexer that stands still fails no write";
}

TEST_F(raft_writes_test, writes_of_one_turn_become_entries_in_their_order) {
  group.elect("n1");
  n1.applied.clear();
  for (std::uint64_t id = 1; id <= 3; ++id) {
    auto r = put_request(id, "k" + std::to_string(id), "v");
    writes.accept(r, std::get<write_request>(r.body), {});
  }
  EXPECT_EQ(n1.ctx.core->last_index(), n1.ctx.core->commit()) << "nothing is proposed before the turn ends";
  writes.submit_accepted();
  group.settle();
  ASSERT_EQ(n1.applied.size(), 3u);
  for (std::size_t i = 0; i < 3; ++i)
    EXPECT_EQ(n1.applied[i].payload, encode_command(putting("k" + std::to_string(i + 1), "v")));
}

TEST_F(raft_writes_test, a_follower_forwards_and_answers_when_it_applies_itself) {
  group.elect("n2");
  accept(7);
  EXPECT_EQ(deliver_to_n2(), 1u);
  apply();
  EXPECT_TRUE(is_applied(7));
}

TEST_F(raft_writes_test, what_the_old_leader_may_have_lost_is_proposed_again_under_the_same_number) {
  group.elect("n2");
  accept(7);
  auto lost = n1.out.drain<forward_proposals>("n2");
  ASSERT_EQ(lost.size(), 1u);
  group.elect("n1");
  writes.leader_lost();
  writes.submit_waiting();
  group.settle();
  EXPECT_EQ(n1.applied.back().from, lost[0].proposals[0].from);
  apply();
  EXPECT_TRUE(is_applied(7));
}

TEST_F(raft_writes_test, a_write_waits_for_a_leader_and_is_then_certainly_not_applied) {
  accept(7);
  EXPECT_TRUE(n1.out.to_peers.empty());
  time_is(1'000'000); // the first tick of this node
  time_is(1'000'000 + n1.ctx.options.no_leader_wait_ms - 1);
  EXPECT_FALSE(n1.answer_to(7));
  time_is(1'000'000 + n1.ctx.options.no_leader_wait_ms);
  EXPECT_EQ(n1.refusal_of(7), refusal_kind::no_leader);
}

TEST_F(raft_writes_test, what_was_sent_has_no_known_outcome_at_its_deadline) {
  group.elect("n2");
  accept(7, 4'000);
  writes.leader_lost();
  time_is(1'000);
  time_is(4'999);
  EXPECT_FALSE(n1.answer_to(7)) << "it does not wait for a leader but for its outcome";
  time_is(5'000);
  EXPECT_EQ(n1.refusal_of(7), refusal_kind::outcome_unknown);
}

TEST_F(raft_writes_test, a_write_that_comes_while_the_node_is_halted_has_its_whole_time) {
  time_is(1'000);
  group.elect("n1");
  accept(7, 4'000); // handled before the first tick after the halt
  time_is(60'000);
  EXPECT_FALSE(n1.answer_to(7));
  apply();
  EXPECT_TRUE(is_applied(7));
}

TEST_F(raft_writes_test, a_write_that_the_wrong_leader_refused_is_sent_again) {
  group.elect("n2");
  accept(7);
  auto sent = n1.out.drain<forward_proposals>("n2");
  group.elect("n3");
  propose_forwarded(n2.ctx, node_id{"n1"}, sent.at(0));
  auto refused = n2.out.drain<forward_refusal>("n1");
  ASSERT_EQ(refused.size(), 1u);
  EXPECT_EQ(refused[0].why, raft::refusal::not_leader);
  writes.forward_refused(refused[0]);
  EXPECT_FALSE(n1.answer_to(7));
  writes.submit_waiting();
  EXPECT_EQ(n1.out.drain<forward_proposals>("n3").size(), 1u);
}

TEST_F(raft_writes_test, a_refusal_of_an_overloaded_leader_answers_only_what_is_in_no_other_log) {
  group.elect("n2");
  accept(7);
  auto number = n1.out.drain<forward_proposals>("n2").at(0).proposals[0].from.number;
  writes.leader_lost();
  writes.submit_waiting(); // sent twice, and refused once
  forward_refusal full{n1.ctx.options.incarnation, {number}, raft::refusal::overloaded, resource_limit::disk};
  writes.forward_refused(full);
  EXPECT_FALSE(n1.answer_to(7));
  writes.submit_waiting();
  auto other_process = full;
  other_process.process = incarnation_t{5};
  writes.forward_refused(other_process);
  writes.forward_refused(full);
  EXPECT_FALSE(n1.answer_to(7)) << "the first attempt is still unresolved";
  accept(8);
  full.numbers = {number + 1};
  writes.forward_refused(full);
  EXPECT_EQ(n1.refusal_of(8), refusal_kind::disk_full) << "the control: sent once, refused once";
}

TEST_F(raft_writes_test, a_leader_without_space_refuses_what_grows) {
  group.elect("n1");
  n1.ctx.log.disk_full = true;
  n1.ctx.log.room = true;
  accept(7);
  accept({8, 5'000, write_request{encode_command(storage::testing::deleting("k"))}});
  EXPECT_EQ(n1.refusal_of(7), refusal_kind::disk_full);
  apply();
  EXPECT_TRUE(is_applied(8));
}

TEST_F(raft_writes_test, the_leader_tells_a_follower_which_limit_is_reached) {
  group.elect("n2");
  n2.ctx.facts.memory_alarm = true;
  accept(7);
  deliver_to_n2();
  auto refused = n2.out.drain<forward_refusal>("n1");
  ASSERT_EQ(refused.size(), 1u);
  EXPECT_EQ(refused[0].of, resource_limit::memory);
  writes.forward_refused(refused[0]);
  EXPECT_EQ(n1.refusal_of(7), refusal_kind::memory_full);
}

TEST_F(raft_writes_test, patches_take_turns_by_what_they_may_allocate_and_keep_their_order) {
  group.elect("n1");
  n1.applied.clear();
  accept_patches(256);
  accept(257);
  for (int round = 0; round < 8; ++round) {
    group.settle();
    EXPECT_EQ(n1.applied.size(), round < 7 ? 32U : 33U);
    apply();
  }
  for (std::uint64_t id = 1; id <= 257; ++id) {
    ASSERT_TRUE(is_applied(id)) << id;
    EXPECT_EQ(n1.out.answers.at(id - 1).id, id);
  }
}

TEST_F(raft_writes_test, the_memory_alarm_stops_patches_that_are_held) {
  group.elect("n1");
  accept_patches(100);
  accept({101, 5'000, write_request{encode_command(storage::testing::deleting("k"))}});
  n1.ctx.facts.memory_alarm = true;
  apply();
  EXPECT_TRUE(is_applied(32));
  EXPECT_EQ(n1.refusal_of(33), refusal_kind::memory_full);
  EXPECT_EQ(n1.refusal_of(100), refusal_kind::memory_full);
  apply();
  EXPECT_TRUE(is_applied(101));
}

TEST_F(raft_writes_test, a_follower_holds_patches_too_and_knows_that_they_are_not_applied) {
  group.elect("n2");
  accept_patches(33);
  EXPECT_EQ(n1.out.drain<forward_proposals>("n2").size(), 32U);
  writes.leader_lost();
  writes.submit_waiting();
  EXPECT_EQ(n1.out.drain<forward_proposals>("n2").at(0).proposals.size(), 32U);
  time_is(1'000);
  time_is(6'000);
  EXPECT_EQ(n1.refusal_of(32), refusal_kind::outcome_unknown);
  EXPECT_EQ(n1.refusal_of(33), refusal_kind::overloaded);
  accept(34);
  EXPECT_EQ(deliver_to_n2(), 1U) << "nothing is held any more";
}

TEST_F(raft_writes_test, a_copy_that_was_refused_says_nothing_of_the_other_copy) {
  group.elect("n1");
  accept(7);
  writes.leader_lost();
  writes.submit_waiting();
  result.code = outcome::sessions_full;
  apply();
  EXPECT_EQ(n1.refusal_of(7), refusal_kind::outcome_unknown);
}

/// An author puts another format version in front of the command.
TEST_F(raft_writes_test, access_control_is_not_turned_off_by_a_command_of_another_format_version) {
  n1.ctx.level = n1.ctx.facts.level = feature_level_newest;
  std::uint64_t id = 0;
  for (const auto author : {anonymous_caller, member_caller}) {
    accept(
        {++id, 5'000, write_request{encode_command({{}, {}, access_change{switch_access{false}}, author})}});
    EXPECT_EQ(n1.refusal_of(id), refusal_kind::not_possible);
  }
}

} // namespace
} // namespace troupe::test::raft_writes_tests
