// Requests for another leader, and the stop of a node.

#include "actors/raft/clean_stop.hpp"
#include "actors/raft/members/leader_transfers.hpp"
#include "actors/raft/requests/client_writes.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::leader_transfers_tests {
namespace {

class leader_transfers_test : public testing::Test {
protected:
  void accept(std::uint64_t id, const std::string& target = {}) {
    transfer_request t{node_id{target}};
    transfers.accept({id, 5'000, t}, t, {});
  }
  void settle() {
    group.settle();
    transfers.advance();
    stop.advance();
  }
  std::optional<transfer_result> result_of(std::uint64_t id) {
    auto a = n1.answer_to(id);
    auto* r = a ? std::get_if<transfer_result>(&a->body) : nullptr;
    return r ? std::optional{*r} : std::nullopt;
  }
  std::string detail_of(std::uint64_t id) {
    auto a = n1.answer_to(id);
    auto* r = a ? std::get_if<refusal>(&a->body) : nullptr;
    return r ? r->detail : "";
  }

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  leader_transfers transfers{n1.ctx};
  clean_stop stop{n1.ctx};
};

TEST_F(leader_transfers_test, the_caller_is_told_when_the_named_node_leads) {
  group.elect("n1");
  accept(1, "n3");
  transfers.advance();
  EXPECT_FALSE(n1.answer_to(1));
  settle();
  ASSERT_TRUE(result_of(1));
  EXPECT_EQ(result_of(1)->leader, node_id{"n3"});
  EXPECT_TRUE(group.at("n3").ctx.leads());
}

TEST_F(leader_transfers_test, a_node_that_leads_already_is_a_result) {
  group.elect("n1");
  accept(1, "n1");
  ASSERT_TRUE(result_of(1));
  EXPECT_EQ(result_of(1)->leader, node_id{"n1"});
}

TEST_F(leader_transfers_test, a_follower_asks_the_leader) {
  group.elect("n2");
  accept(1, "n3");
  auto sent = n1.out.drain<forward_transfer>("n2");
  ASSERT_EQ(sent.size(), 1u);
  leader_transfers at_n2{group.at("n2").ctx};
  auto late = sent[0];
  late.term = late.term - 1;
  at_n2.accept_forwarded(node_id{"n1"}, late);
  settle();
  EXPECT_TRUE(group.at("n2").ctx.leads()) << "a request for the leader of an earlier term";
  at_n2.accept_forwarded(node_id{"n1"}, sent[0]);
  settle();
  ASSERT_TRUE(result_of(1));
  EXPECT_EQ(result_of(1)->leader, node_id{"n3"});
}

TEST_F(leader_transfers_test, another_node_than_the_named_one_is_no_result) {
  group.elect("n2");
  accept(1, "n3");
  group.elect("n1");
  settle();
  EXPECT_EQ(detail_of(1), "n1 took over instead");
}

TEST_F(leader_transfers_test, a_transfer_that_fails_is_refused_and_the_leader_goes_on) {
  group.elect("n1");
  group.isolate("n3");
  accept(1, "n3");
  settle();
  EXPECT_FALSE(n1.answer_to(1));
  group.pass(n1.ctx.options.core.election_ticks_min);
  transfers.advance();
  EXPECT_EQ(detail_of(1), "n3 did not take over in time; n1 is still the leader");
  accept(2, "n9");
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::invalid);
}

TEST_F(leader_transfers_test, requests_without_a_leader_or_without_a_result_are_refused) {
  accept(1);
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::no_leader);
  group.elect("n2");
  accept(2);
  n1.ctx.now_ms = 60'000;
  transfers.refuse_overdue();
  EXPECT_FALSE(n1.answer_to(2)) << "its time begins with the tick after it came";
  n1.ctx.now_ms += n1.ctx.options.no_leader_wait_ms;
  transfers.refuse_overdue();
  EXPECT_EQ(detail_of(2), "no other node took over in time");
}

TEST_F(leader_transfers_test, the_number_of_requests_is_bounded) {
  group.elect("n2");
  for (std::uint64_t id = 1; id <= leader_transfers::requests_max + 1; ++id)
    accept(id);
  EXPECT_FALSE(n1.answer_to(leader_transfers::requests_max));
  EXPECT_EQ(n1.refusal_of(leader_transfers::requests_max + 1), refusal_kind::overloaded);
}

TEST_F(leader_transfers_test, a_leader_stops_when_another_node_leads) {
  group.elect("n1");
  stop.begin();
  stop.advance();
  EXPECT_TRUE(n1.out.drain<ready_to_stop>().empty());
  settle();
  EXPECT_FALSE(n1.ctx.leads());
  EXPECT_EQ(n1.out.drain<ready_to_stop>().size(), 1u);
  settle();
  EXPECT_TRUE(n1.out.drain<ready_to_stop>().empty()) << "once is enough";
}

TEST_F(leader_transfers_test, a_follower_stops_at_once) {
  group.elect("n2");
  stop.begin();
  EXPECT_EQ(n1.out.drain<ready_to_stop>().size(), 1u);
}

TEST_F(leader_transfers_test, a_leader_records_log_time_before_it_stops) {
  group.elect("n1");
  n1.ctx.facts.next_end_ms = 5'000;
  group.hang_disk("n1");
  const auto last = n1.ctx.core->last_index();
  stop.begin();
  EXPECT_EQ(n1.ctx.core->last_index(), last + 1);
  settle();
  EXPECT_TRUE(n1.out.drain<ready_to_stop>().empty()) << "the entry is not durable";
  group.mend_disk("n1");
  settle();
  EXPECT_EQ(n1.out.drain<ready_to_stop>().size(), 1u);
}

TEST_F(leader_transfers_test, a_follower_has_log_time_recorded_before_it_stops) {
  group.elect("n2");
  n1.ctx.facts.next_end_ms = 5'000;
  stop.begin();
  settle();
  EXPECT_TRUE(n1.out.drain<ready_to_stop>().empty());
  auto asked = n1.out.drain<forward_proposals>("n2");
  ASSERT_EQ(asked.size(), 1u);
  propose_forwarded(group.at("n2").ctx, node_id{"n1"}, asked[0]);
  settle();
  EXPECT_EQ(n1.out.drain<ready_to_stop>().size(), 1u);
}

TEST_F(leader_transfers_test, a_follower_does_not_wait_for_a_leader_that_has_gone) {
  group.elect("n2");
  n1.ctx.facts.next_end_ms = 5'000;
  stop.begin();
  n1.ctx.peers.disconnect(node_id{"n2"}, true);
  settle();
  EXPECT_EQ(n1.out.drain<ready_to_stop>().size(), 1u);
}

} // namespace
} // namespace troupe::test::leader_transfers_tests
