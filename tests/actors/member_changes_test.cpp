// Requests for other members, phase by phase.

#include "actors/raft/members/member_changes.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::member_changes_tests {
namespace {

class member_changes_test : public testing::Test {
protected:
  void SetUp() override {
    n1.on_output = [this](raft::output& out) { reads.process(out); };
  }
  void accept(std::uint64_t id, member_action action, const std::string& name,
              std::uint32_t timeout_ms = 5'000) {
    member_request what{action, node_id{name}, {}};
    changes.accept({id, timeout_ms, what}, what, {});
  }
  /// As the Raft actor does: the core's output, then the requests, until the core has nothing to do.
  void settle() {
    do {
      n1.ctx.ready_scheduled = false;
      group.settle();
      changes.advance();
    } while (n1.ctx.ready_scheduled);
  }
  void time_is(std::int64_t ms) {
    n1.ctx.now_ms = ms;
    changes.advance_and_refuse_overdue();
  }
  std::optional<member_result> result_of(std::uint64_t id) {
    auto a = n1.answer_to(id);
    auto* r = a ? std::get_if<member_result>(&a->body) : nullptr;
    return r ? std::optional{*r} : std::nullopt;
  }
  std::string detail_of(std::uint64_t id) {
    auto a = n1.answer_to(id);
    auto* r = a ? std::get_if<refusal>(&a->body) : nullptr;
    return r ? r->detail : "";
  }
  const member* find(const std::string& name) { return n1.ctx.core->members().find(node_id{name}); }
  static member joiner(const std::string& name) {
    return {node_id{name}, storage_id{7, 7}, name + "b:7000", name + "b:8000", true};
  }
  void show(const member& who) { n1.ctx.peers.joiner_changed({who, true}); }

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  client_reads reads{n1.ctx};
  member_changes changes{n1.ctx, reads};
};

TEST_F(member_changes_test, a_node_that_waits_is_added_and_the_answer_waits_for_the_commit) {
  group.elect("n1");
  show(joiner("n4"));
  group.isolate("n1");
  accept(1, member_action::add, "n4");
  settle();
  ASSERT_TRUE(find("n4")) << "in effect from its append on";
  EXPECT_FALSE(n1.answer_to(1));
  group.heal();
  group.pass(5);
  settle();
  ASSERT_TRUE(result_of(1));
  EXPECT_TRUE(result_of(1)->changed);
  EXPECT_EQ(result_of(1)->voters, 3u);
  EXPECT_EQ(result_of(1)->learners, 1u);
}

TEST_F(member_changes_test, a_request_waits_for_the_node_and_says_so_at_its_deadline) {
  group.elect("n1");
  accept(1, member_action::add, "n4", 100);
  accept(2, member_action::add, "n5");
  settle();
  EXPECT_FALSE(n1.answer_to(1));
  time_is(60'000);
  EXPECT_FALSE(n1.answer_to(1)) << "its time begins with the tick after it came";
  time_is(60'100);
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::not_possible);
  EXPECT_NE(detail_of(1).find("no node waits to be added under the id n4"), std::string::npos)
      << detail_of(1);
  show(joiner("n5"));
  settle();
  EXPECT_TRUE(result_of(2)) << "the control: it came in time";
}

TEST_F(member_changes_test, a_request_with_a_wrong_address_is_told_who_waits_where) {
  group.elect("n1");
  show(joiner("n4"));
  member_request what{member_action::add, node_id{"n4"}, "elsewhere:7000"};
  changes.accept({1, 100, what}, what, {});
  settle();
  time_is(100);
  time_is(200);
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::not_possible);
  EXPECT_NE(detail_of(1).find("under the id n4 at elsewhere:7000"), std::string::npos) << detail_of(1);
  EXPECT_NE(detail_of(1).find("that waits: n4 at n4b:7000"), std::string::npos) << detail_of(1);
}

TEST_F(member_changes_test, nothing_is_so_already_before_a_majority_confirms_the_leader) {
  group.elect("n1");
  group.isolate("n1");
  accept(1, member_action::remove, "n9");
  settle();
  EXPECT_FALSE(n1.answer_to(1)) << "others may lead, and have added n9";
  group.heal();
  group.pass(5);
  settle();
  ASSERT_TRUE(result_of(1));
  EXPECT_FALSE(result_of(1)->changed);
}

TEST_F(member_changes_test, a_deposed_leader_answers_that_nothing_was_done) {
  group.elect("n1");
  group.isolate("n1");
  accept(1, member_action::remove, "n9");
  settle();
  group.pass(100);
  settle();
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::no_leader);
}

TEST_F(member_changes_test, a_change_that_another_leader_replaced_has_no_known_outcome) {
  group.elect("n1");
  show(joiner("n4"));
  group.isolate("n1");
  accept(1, member_action::add, "n4");
  settle();
  group.pass(100);
  group.heal();
  group.pass(100);
  settle();
  ASSERT_FALSE(find("n4")) << "its entry was cut off";
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::outcome_unknown);
}

TEST_F(member_changes_test, a_replacement_removes_the_lost_member_and_adds_the_new_one) {
  group.elect("n1");
  n1.ctx.peers.disconnect(node_id{"n3"}, true);
  group.isolate("n3");
  auto before = find("n3")->storage;
  accept(1, member_action::replace, "n3");
  settle();
  EXPECT_EQ(find("n3")->storage, before) << "nobody is there to take its place";
  show(joiner("n3"));
  settle();
  ASSERT_TRUE(result_of(1)) << detail_of(1);
  EXPECT_TRUE(result_of(1)->changed);
  ASSERT_TRUE(find("n3"));
  EXPECT_EQ(find("n3")->storage, (storage_id{7, 7}));
  EXPECT_FALSE(find("n3")->voter);
}

TEST_F(member_changes_test, a_member_that_is_connected_is_not_replaced) {
  group.elect("n1");
  show(joiner("n3"));
  accept(1, member_action::replace, "n3", 100);
  settle();
  time_is(100);
  time_is(200);
  EXPECT_NE(detail_of(1).find("only a lost member can be replaced"), std::string::npos) << detail_of(1);
  EXPECT_TRUE(find("n3")->voter);
}

TEST_F(member_changes_test, a_member_that_has_moved_is_asked_for_its_addresses) {
  group.elect("n1");
  auto moved = *find("n2");
  moved.http_address = "elsewhere:8000";
  raft_group::connect(n1, moved);
  accept(1, member_action::add, "n2");
  settle();
  group.pass(5);
  settle();
  ASSERT_TRUE(result_of(1)) << detail_of(1);
  EXPECT_TRUE(result_of(1)->changed);
  EXPECT_EQ(find("n2")->http_address, "elsewhere:8000");
}

TEST_F(member_changes_test, a_follower_forwards_the_request_and_passes_the_answer_on) {
  group.elect("n2");
  accept(1, member_action::remove, "n3");
  accept(2, member_action::remove, "n9");
  auto sent = n1.out.drain<forward_member>("n2");
  ASSERT_EQ(sent.size(), 2u);
  member_result done{true, index_t{9}, 2, 0};
  changes.leader_answered({incarnation_t{5}, sent[0].number, done});
  EXPECT_FALSE(n1.answer_to(1)) << "meant for another process";
  changes.leader_answered({n1.ctx.options.incarnation, sent[0].number, done});
  changes.leader_answered({n1.ctx.options.incarnation, sent[0].number, done});
  EXPECT_EQ(result_of(1), done);
  changes.peer_lost(node_id{"n3"});
  EXPECT_FALSE(n1.answer_to(2));
  changes.peer_lost(node_id{"n2"});
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::outcome_unknown) << "it may be lost with the leader";
}

TEST_F(member_changes_test, the_leader_answers_the_node_that_forwarded) {
  group.elect("n1");
  changes.accept_forwarded(node_id{"n2"},
                           {incarnation_t{5}, 77, 5'000, {member_action::remove, node_id{"n3"}, {}}});
  settle();
  auto sent = n1.out.drain<member_answer>("n2");
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].process, incarnation_t{5});
  EXPECT_EQ(sent[0].number, 77u);
  EXPECT_TRUE(std::holds_alternative<member_result>(sent[0].outcome));
  EXPECT_FALSE(find("n3"));
}

} // namespace
} // namespace troupe::test::member_changes_tests
