// The first check of a request, on a follower whose access table may be behind.

#include "actors/raft/requests/access_gate.hpp"
#include "command/codec.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::access_gate_tests {
namespace {

class access_gate_test : public testing::Test {
protected:
  void SetUp() override {
    n2.on_output = [this](raft::output& out) { reads.process(out); };
    group.elect("n1");
  }
  /// The only token that is valid from now on, until second 100.
  void learn_of(const token_hash& hash) {
    n2.ctx.facts.access.apply({reset_administrator{{hash, "admin", "t", 0, 100}}}, ++version);
  }
  bool admit(request r) { return gate.admit(r, {}); }
  void exchange_messages() {
    gate.advance();
    group.settle();
    gate.advance();
  }
  void catch_up() {
    n2.ctx.facts.applied = n2.ctx.core->commit();
    exchange_messages();
  }

  const token_hash token{{1, 2, 3, 4}};
  const credentials with_token{{}, token, 99'000};
  raft_group group{"n1", "n2", "n3"};
  group_node& n2 = group.at("n2");
  client_reads reads{n2.ctx};
  std::vector<request> passed;
  access_gate gate{n2.ctx, reads, [this](auto& r, auto&) { passed.push_back(r); }};
  index_t version;
};

TEST_F(access_gate_test, a_token_that_this_node_has_not_heard_of_yet_works) {
  EXPECT_FALSE(admit({1, 5'000, status_request{}, with_token}));
  exchange_messages();
  EXPECT_FALSE(n2.answer_to(1));
  learn_of(token);
  catch_up();
  ASSERT_EQ(passed.size(), 1u);
  EXPECT_EQ(passed[0].from.caller, token.id());
  EXPECT_TRUE(admit({2, 5'000, status_request{}, with_token}));
}

TEST_F(access_gate_test, a_certificate_names_a_user) {
  const auto of = [](std::uint64_t id, std::string_view name) {
    return request{id, 5'000, status_request{}, {.certified_name = blob{name}}};
  };
  learn_of(token);
  EXPECT_TRUE(admit(of(2, "admin")));
  EXPECT_FALSE(admit(of(3, "ada")));
  EXPECT_FALSE(admit(of(4, "nobody")));
  exchange_messages();
  n2.ctx.facts.access.apply({put_user{"ada", std::vector<std::string>{"admin"}}}, ++version);
  catch_up();
  ASSERT_EQ(passed.size(), 1u) << "this node had not heard of her yet";
  EXPECT_EQ(passed[0].from.caller, n2.ctx.facts.access.certified_caller("ada"));
  EXPECT_EQ(n2.refusal_of(4), refusal_kind::unauthenticated);
}

TEST_F(access_gate_test, without_a_leader_a_backup_follows_the_table_of_the_node) {
  learn_of(token);
  group.isolate("n2");
  group.pass(100);
  ASSERT_FALSE(n2.ctx.has_leader());
  EXPECT_TRUE(admit({1, 5'000, backup_request{1, index_t{1}, 0}, with_token}));
  EXPECT_FALSE(admit({2, 5'000, backup_request{1, {}, 0}, with_token})) << "it asks what is current";
  learn_of({{9}});
  EXPECT_FALSE(admit({3, 5'000, backup_request{1, index_t{1}, 0}, with_token}));
  EXPECT_EQ(n2.refusal_of(3), refusal_kind::unauthenticated);
}

TEST_F(access_gate_test, an_old_table_lets_nobody_change_the_cluster) {
  EXPECT_FALSE(admit({1, 5'000, member_request{}}));
  learn_of(token);
  EXPECT_FALSE(admit({2, 5'000, transfer_request{}, with_token}));
  EXPECT_FALSE(admit({3, 5'000, backup_request{1, index_t{1}, 0}, with_token}));
  exchange_messages();
  learn_of({{9}});
  catch_up();
  for (auto id : {1, 2, 3})
    EXPECT_EQ(n2.refusal_of(id), refusal_kind::unauthenticated);
  EXPECT_TRUE(passed.empty());
}

TEST_F(access_gate_test, a_new_member_shows_no_keys_before_it_has_caught_up) {
  gate.joins();
  exchange_messages();
  EXPECT_FALSE(admit(get_request(1, "k", consistency::stale)));
  const write_request reading{encode_command({{}, {}, transaction{}})};
  EXPECT_FALSE(admit({3, 5'000, reading, {}, {.without_leader = true}}));
  catch_up();
  EXPECT_TRUE(admit(get_request(2, "k", consistency::stale)));
}

TEST_F(access_gate_test, a_node_that_is_behind_does_not_judge_by_its_feature_level) {
  const write_request grant{encode_command({{}, {}, grant_lease{{}, 5'000}})};
  n2.ctx.level = n2.ctx.facts.level = feature_level_first;
  EXPECT_FALSE(admit({1, 5'000, grant}));
  EXPECT_FALSE(admit({2, 5'000, renew_leases_request{}}));
  exchange_messages();
  EXPECT_TRUE(passed.empty());
  n2.ctx.facts.level = feature_level_floor;
  catch_up();
  EXPECT_EQ(passed.size(), 2u);
  EXPECT_TRUE(admit({4, 5'000, grant}));
}

TEST_F(access_gate_test, the_whole_hash_and_the_end_count) {
  learn_of(token);
  EXPECT_FALSE(admit({1, 5'000, status_request{}, {{}, token_hash{{1, 2, 3, 5}}, 0}}));
  EXPECT_FALSE(admit({2, 5'000, status_request{}, {{}, token, 100'000}}));
  catch_up();
  EXPECT_EQ(n2.refusal_of(1), refusal_kind::unauthenticated);
  EXPECT_EQ(n2.refusal_of(2), refusal_kind::unauthenticated);
  request watch{3, 60'000, watch_request{}, with_token};
  EXPECT_TRUE(gate.admit(watch, {}));
  EXPECT_EQ(watch.timeout_ms, 1'000u);
}

TEST_F(access_gate_test, the_wait_for_the_table_does_not_prolong_a_token) {
  EXPECT_FALSE(admit({1, 60'000, watch_request{}, with_token}));
  EXPECT_FALSE(admit({2, 60'000, watch_request{}, {{}, token, 99'500}}));
  for (auto now : {5'000, 5'600}) { // the first tick of this process, and a later one
    n2.ctx.now_ms = now;
    gate.refuse_overdue();
  }
  learn_of(token);
  catch_up();
  ASSERT_EQ(passed.size(), 1u);
  EXPECT_EQ(passed[0].timeout_ms, 400u);
  EXPECT_EQ(n2.refusal_of(2), refusal_kind::unauthenticated);
}

TEST_F(access_gate_test, wrong_tokens_are_bounded_and_leave_room_for_an_operator) {
  learn_of(token);
  for (std::uint64_t id = 0; id <= access_gate::waiting_max; ++id)
    admit({id, 5'000, status_request{}, {{}, token_hash{{7}}, 0}});
  EXPECT_EQ(n2.refusal_of(access_gate::waiting_max), refusal_kind::overloaded);
  admit({9'999, 5'000, member_request{}, with_token});
  catch_up();
  EXPECT_EQ(passed.size(), 1u);
}

TEST_F(access_gate_test, a_node_that_is_cut_off_does_not_call_a_token_wrong) {
  group.isolate("n2");
  admit({1, 1'000, status_request{}, with_token});
  catch_up();
  for (auto now : {1, 1'001}) {
    n2.ctx.now_ms = now;
    gate.refuse_overdue();
  }
  EXPECT_EQ(n2.refusal_of(1), refusal_kind::not_ready);
}

TEST_F(access_gate_test, a_token_of_another_form_is_not_ignored_by_a_table_of_the_past) {
  auto chosen = with_token;
  chosen.maybe_for_proxy = true;
  EXPECT_FALSE(admit({1, 5'000, read_request{get_query{"k", std::nullopt}}, chosen}));
  learn_of(token);
  catch_up();
  ASSERT_EQ(passed.size(), 1u);
  EXPECT_EQ(passed[0].from.caller, token.id());
}

TEST_F(access_gate_test, an_open_cluster_ignores_the_token_of_a_proxy) {
  auto foreign = with_token;
  foreign.maybe_for_proxy = true;
  const read_request read{get_query{"k", std::nullopt}};
  EXPECT_TRUE(admit({1, 5'000, read_request{read.body, consistency::stale}, foreign}));
  EXPECT_FALSE(admit({2, 5'000, read, foreign}));
  catch_up();
  ASSERT_EQ(passed.size(), 1u);
  EXPECT_EQ(passed[0].from.caller, anonymous_caller);
  EXPECT_TRUE(admit({3, 5'000, read, foreign})) << "only the first requests wait";
}

} // namespace
} // namespace troupe::test::access_gate_tests
