// Ends of keys and renewals of leases, on leaders and followers whose cores exchange messages in memory.

#include "actors/raft/leases/lease_parts.hpp"
#include "command/codec.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::key_expiry_tests {
namespace {

constexpr lease_id a{1}, b{2};

class key_expiry_test : public testing::Test {
protected:
  struct part {
    part(raft_group& group, const char* name) : node(group.at(name)) {
      node.ctx.level = node.ctx.facts.level = feature_level_newest;
      node.on_output = [this](raft::output& out) {
        reads.process(out);
        if (!out.apply.empty()) node.ctx.facts.applied = out.apply.back().index;
      };
    }
    group_node& node;
    client_reads reads{node.ctx};
    lease_parts all{node.ctx, reads};
    key_expiry& expiry = all.expiry;
    lease_renewals& renewals = all.renewals;
    lease_reads& leases = all.time_reads;
  };

  void elect(part& leader) {
    group.elect(leader.node.ctx.options.self.name);
    for (auto* p : {&n1, &n2})
      p->all.leader_changed();
  }
  void know_leases(part& leader, std::vector<storage::lease_change> all) {
    EXPECT_EQ(leader.node.out.drain<leases_request>().size(), 1u);
    leader.expiry.leases_known(all);
  }
  void tick_to(part& p, std::int64_t ms) {
    for (auto& now = p.node.ctx.now_ms; now < ms;) {
      now = now == 0 ? ms : std::min(now + 25, ms);
      p.node.ctx.core->tick(now);
      p.expiry.time_passed();
      group.settle();
    }
  }
  static void renew(part& p, std::uint64_t id, std::vector<lease_id> ids, std::uint32_t timeout_ms = 5'000) {
    p.renewals.accept({id, timeout_ms, renew_leases_request{ids}}, {ids}, {});
  }
  /// The entries that removed keys, as this node applied them.
  static std::vector<expire_keys> expired(part& p) {
    std::vector<expire_keys> out;
    for (auto& e : p.node.applied)
      if (auto c = decode_command(e.payload.view()); c && std::holds_alternative<expire_keys>(c->body))
        out.push_back(std::get<expire_keys>(c->body));
    return out;
  }

  raft_group group{"n1", "n2", "n3"};
  part n1{group, "n1"};
  part n2{group, "n2"};
};

TEST_F(key_expiry_test, the_leader_removes_keys_when_their_time_has_come) {
  elect(n1);
  know_leases(n1, {});
  tick_to(n1, 1'000);
  const auto end = n1.node.ctx.core->log_time_ms() + 100;
  n1.node.ctx.facts.next_end_ms = end;
  tick_to(n1, 1'125);
  EXPECT_TRUE(expired(n1).empty()) << "a key never ends before its time";
  tick_to(n1, 1'150);
  ASSERT_EQ(expired(n1).size(), 1u);
  EXPECT_GE(expired(n1)[0].until_ms, end);
  EXPECT_TRUE(expired(n1)[0].leases.empty());
  n1.node.ctx.facts.next_end_ms.reset();
  tick_to(n1, 1'200);
  EXPECT_EQ(expired(n1).size(), 1u);
}

TEST_F(key_expiry_test, one_entry_at_a_time) {
  elect(n1);
  know_leases(n1, {});
  tick_to(n1, 1'000);
  tick_to(n1, 1'100);
  n1.node.ctx.facts.next_end_ms = 1;
  const auto before = n1.node.ctx.core->last_index();
  n1.expiry.time_passed();
  n1.expiry.time_passed();
  EXPECT_EQ(n1.node.ctx.core->last_index(), before + 1) << "the first is not applied yet";
  group.settle();
  n1.expiry.advance();
  EXPECT_EQ(n1.node.ctx.core->last_index(), before + 2) << "more keys are due";
}

TEST_F(key_expiry_test, a_lease_that_nobody_renews_ends) {
  elect(n1);
  know_leases(n1, {{a, 100}, {b, 10'000}});
  tick_to(n1, 1'000);
  n1.expiry.leases_changed({{lease_id{3}, 100}});
  tick_to(n1, 1'100);
  ASSERT_EQ(expired(n1).size(), 1u);
  EXPECT_EQ(expired(n1)[0].leases, std::vector{a});
  EXPECT_EQ(expired(n1)[0].granted_until + 1, n1.node.applied.back().index);
  n1.expiry.leases_changed({{a, 0}});
  tick_to(n1, 1'125);
  ASSERT_EQ(expired(n1).size(), 2u);
  EXPECT_EQ(expired(n1)[1].leases, std::vector{lease_id{3}});
}

TEST_F(key_expiry_test, a_halted_leader_does_not_end_the_leases_that_were_renewed_meanwhile) {
  elect(n1);
  know_leases(n1, {{a, 100}});
  tick_to(n1, 1'000);
  // The renewals of a minute wait in the mailbox, behind the first tick.
  const auto halted = n1.node.ctx.core->log_time_ms();
  n1.node.ctx.now_ms = 61'000;
  n1.node.ctx.core->tick(61'000);
  n1.expiry.time_passed();
  group.settle();
  EXPECT_LE(n1.node.ctx.core->log_time_ms() - halted, 40);
  EXPECT_TRUE(expired(n1).empty());
}

TEST_F(key_expiry_test, a_renewal_is_answered_from_the_state_behind_a_read_round) {
  elect(n1);
  know_leases(n1, {{a, 100}});
  tick_to(n1, 1'000);
  renew(n1, 5, {a, b});
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty()) << "a majority has yet to confirm the leader";
  group.settle();
  auto asked = n1.node.out.drain<query_batch>();
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].index, n1.node.ctx.core->commit());
  ASSERT_EQ(asked[0].queries.size(), 1u);
  EXPECT_EQ(asked[0].queries[0].id, 5u);
  EXPECT_EQ(std::get<lease_query>(asked[0].queries[0].request).ids, (std::vector{a, b}));
}

TEST_F(key_expiry_test, a_leader_that_was_cut_off_confirms_nothing) {
  elect(n1);
  know_leases(n1, {{a, 100}});
  group.isolate("n1");
  renew(n1, 5, {a}, 500);
  group.settle();
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty());
  for (std::int64_t ms = 100; ms <= 700; ms += 100) {
    n1.node.ctx.now_ms = ms;
    n1.renewals.submit_waiting_and_refuse_overdue();
  }
  EXPECT_TRUE(n1.node.refusal_of(5));
}

TEST_F(key_expiry_test, a_follower_asks_the_leader_and_its_own_state) {
  elect(n2);
  know_leases(n2, {{a, 100}});
  renew(n1, 5, {a});
  auto sent = n1.node.out.drain<forward_renewal>("n2");
  ASSERT_EQ(sent.size(), 1u);
  n2.renewals.accept_forwarded(node_id{"n1"}, sent[0]);
  group.settle();
  auto counted = n2.node.out.drain<renewal_counted>("n1");
  ASSERT_EQ(counted.size(), 1u);
  n1.renewals.leader_answered(counted[0]);
  auto asked = n1.node.out.drain<query_batch>();
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].index, counted[0].index);
  // Another process of this node may have used the number.
  renew(n1, 6, {a});
  counted[0].process = incarnation_t{99};
  counted[0].number = n1.node.out.drain<forward_renewal>("n2").at(0).number;
  n1.renewals.leader_answered(counted[0]);
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty());
}

/// n1 leads and has the lease `a` for 300 ms. Its storage actor is busy, and applies nothing.
class renewal_beside_a_backlog : public key_expiry_test {
protected:
  void SetUp() override {
    elect(n1);
    tick_to(n1, 1'000);
    know_leases(n1, {{a, 300}});
    notice.facts = n1.node.ctx.facts;
    notice.all_leases = {{a, 300}};
    n1.renewals.applied(notice);
    n1.node.on_output = [this](raft::output& out) {
      if (!out.apply.empty()) n1.renewals.applying(out.apply);
      n1.reads.process(out);
    };
  }
  void commit(const command& c) {
    serial_proposer{n1.node.ctx}.propose(c);
    group.settle();
  }

  applied_notice notice;
};

TEST_F(renewal_beside_a_backlog, is_answered_without_the_storage_actor) {
  commit(putting("elsewhere", "v"));
  renew(n1, 5, {a});
  EXPECT_FALSE(n1.node.answer_to(5)) << "a majority has yet to confirm the leader";
  group.settle();
  EXPECT_EQ(std::get<query_result>(n1.node.answer_to(5).value().body).leases.at(0).id, a);
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty());
}

TEST_F(renewal_beside_a_backlog, keeps_its_lease_while_it_waits_for_an_entry_that_could_affect_it) {
  commit({{}, {}, access_change{access_role{"shop", {"shop/"}, {"shop/"}}}});
  renew(n1, 5, {a});
  for (std::int64_t ms = 1'050; ms <= 3'000; ms += 50) {
    tick_to(n1, ms);
    n1.renewals.submit_waiting_and_refuse_overdue();
  }
  EXPECT_FALSE(n1.node.answer_to(5));
  EXPECT_TRUE(expired(n1).empty());
  notice.facts.applied = n1.node.ctx.facts.applied = n1.node.ctx.core->commit();
  n1.all.applied(notice);
  EXPECT_EQ(std::get<query_result>(n1.node.answer_to(5).value().body).leases.size(), 1U);
}

/// n1 is a follower, n2 leads and has the lease `a` for 100 ms.
class renewal_with_token : public key_expiry_test {
protected:
  void SetUp() override {
    elect(n2);
    tick_to(n2, 1'000);
    know_leases(n2, {{a, 100}});
  }
  /// From this entry on, it is the only valid token.
  static void learn_of(part& p, const token_hash& hash, index_t entry) {
    p.node.ctx.facts.access.apply({reset_administrator{{hash, "admin", "t", 0, 100}}}, entry);
    p.node.ctx.facts.applied = std::max(p.node.ctx.facts.applied, entry);
  }
  void renew_at_follower(std::uint64_t id, caller_id author) {
    n1.renewals.accept({id, 5'000, renew_leases_request{{a}}, {author}}, {{a}}, {});
    exchange_messages();
  }
  void exchange_messages() {
    n1.renewals.submit_waiting_and_refuse_overdue();
    for (auto& sent : n1.node.out.drain<forward_renewal>("n2"))
      n2.renewals.accept_forwarded(node_id{"n1"}, sent);
    group.settle();
    for (auto& answer : n2.node.out.drain<renewal_counted>("n1"))
      n1.renewals.leader_answered(answer);
  }

  const token_hash token{{1, 2, 3, 4}};
  const token_hash other{{5, 6, 7, 8}};
};

TEST_F(renewal_with_token, a_follower_that_is_behind_keeps_no_lease_alive_for_a_revoked_token) {
  learn_of(n1, token, index_t{1});
  learn_of(n2, other, index_t{1'000});
  for (std::int64_t ms = 1'025; ms <= 1'300; ms += 25) {
    renew_at_follower(static_cast<std::uint64_t>(ms), token.id());
    tick_to(n2, ms);
  }
  ASSERT_FALSE(expired(n2).empty());
  EXPECT_EQ(expired(n2)[0].leases, std::vector{a});
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty());
  learn_of(n1, other, index_t{1'000});
  exchange_messages();
  EXPECT_EQ(n1.node.refusal_of(1'025), refusal_kind::unauthenticated);
}

TEST_F(renewal_with_token, a_follower_that_does_not_know_of_access_control_renews_nothing) {
  learn_of(n2, token, index_t{1});
  renew_at_follower(5, anonymous_caller);
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty());
}

TEST_F(renewal_with_token, a_leader_that_has_not_applied_a_new_token_is_asked_again) {
  learn_of(n1, token, index_t{1});
  renew_at_follower(5, token.id());
  EXPECT_FALSE(n1.node.answer_to(5));
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty()) << "what was not counted must not be confirmed";
  learn_of(n2, token, index_t{1});
  exchange_messages();
  EXPECT_EQ(n1.node.out.drain<query_batch>().size(), 1u);
}

TEST_F(renewal_with_token, the_answer_for_former_rights_confirms_nothing) {
  const auto change = [this](access_change what) {
    for (auto* p : {&n1, &n2})
      ASSERT_EQ(p->node.ctx.facts.access.apply(what, index_t{1}), outcome::applied);
  };
  change({access_role{"shop", {"shop/"}, {"shop/"}}});
  change({put_user{"ada", std::vector<std::string>{"shop"}}});
  change({add_token{token, "ada", "t", 0, 100}});
  change({reset_administrator{{other, "admin", "t", 0, 100}}});
  n1.renewals.accept({5, 5'000, renew_leases_request{{a}}, {token.id()}}, {{a}}, {});
  n2.renewals.accept_forwarded(node_id{"n1"}, n1.node.out.drain<forward_renewal>("n2").at(0));
  group.settle();
  const auto without_the_lease = n2.node.out.drain<renewal_counted>("n1").at(0);
  change({put_user{"ada", std::vector<std::string>{"admin"}}});
  n1.renewals.leader_lost();
  n1.renewals.submit_waiting_and_refuse_overdue();
  n1.renewals.leader_answered(without_the_lease);
  EXPECT_TRUE(n1.node.out.drain<query_batch>().empty());
  exchange_messages();
  EXPECT_EQ(n1.node.out.drain<query_batch>().size(), 1u);
}

TEST_F(key_expiry_test, a_renewal_goes_to_the_next_leader) {
  elect(n2);
  renew(n1, 5, {a});
  EXPECT_EQ(n1.node.out.drain<forward_renewal>("n2").size(), 1u);
  elect(n1);
  n1.renewals.submit_waiting_and_refuse_overdue();
  group.settle();
  EXPECT_EQ(n1.node.out.drain<query_batch>().size(), 1u);
}

TEST_F(key_expiry_test, a_new_leader_gives_every_lease_its_full_length) {
  elect(n1);
  know_leases(n1, {{a, 1'000}});
  tick_to(n1, 1'000);
  tick_to(n1, 1'900);
  elect(n2);
  know_leases(n2, {{a, 1'000}});
  tick_to(n2, 2'000);
  tick_to(n2, 2'975);
  EXPECT_TRUE(expired(n2).empty());
  tick_to(n2, 3'000);
  EXPECT_EQ(expired(n2).size(), 1u);
  tick_to(n1, 9'000);
  EXPECT_EQ(expired(n2).size(), 1u) << "the former leader proposes nothing";
}

TEST_F(key_expiry_test, a_renewal_that_comes_too_late_waits_for_the_entry_that_ends_the_lease) {
  elect(n1);
  know_leases(n1, {{a, 100}});
  tick_to(n1, 1'000);
  n1.node.ctx.now_ms = 1'100;
  n1.node.ctx.core->tick(1'100);
  n1.expiry.time_passed(); // proposes the end
  const auto ending = n1.node.ctx.core->last_index();
  renew(n1, 5, {a});
  group.settle();
  auto asked = n1.node.out.drain<query_batch>();
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_GE(asked[0].index, ending);
}

TEST_F(key_expiry_test, an_idle_leader_writes_the_time_to_the_log_while_a_key_waits_for_its_end) {
  elect(n1);
  know_leases(n1, {});
  tick_to(n1, 1'000);
  tick_to(n1, 31'000);
  EXPECT_TRUE(expired(n1).empty());
  n1.node.ctx.facts.next_end_ms = 3'600'000;
  tick_to(n1, 56'000);
  EXPECT_EQ(expired(n1).size(), 3u);
  EXPECT_LE(n1.node.ctx.core->log_time_ms() - n1.node.applied.back().leader_time_ms,
            key_expiry::checkpoint_ms);
}

TEST_F(key_expiry_test, a_renewal_is_sent_again_when_the_connection_to_the_leader_was_lost) {
  elect(n2);
  renew(n1, 5, {a});
  n1.renewals.leader_lost();
  n1.renewals.submit_waiting_and_refuse_overdue();
  EXPECT_EQ(n1.node.out.drain<forward_renewal>("n2").size(), 2u);
}

TEST_F(key_expiry_test, renewals_name_at_least_one_lease_and_not_too_many) {
  elect(n1);
  renew(n1, 1, {});
  EXPECT_TRUE(n1.node.refusal_of(1));
  for (std::uint64_t i = 0; i < 100; ++i)
    renew(n1, 100 + i, std::vector(lease_renewals::renewed_leases_max / 100, a));
  renew(n1, 2, {a});
  EXPECT_TRUE(n1.node.refusal_of(2));
  group.settle();
  renew(n1, 3, {a});
  EXPECT_FALSE(n1.node.refusal_of(3));
}

TEST_F(key_expiry_test, a_follower_asks_the_leader_for_the_time_left_until_it_is_answered) {
  elect(n1);
  know_leases(n1, {{a, 500}});
  tick_to(n1, 1'000);
  tick_to(n1, 1'100);
  const read_request read{lease_keys_query{a, {}}};
  ASSERT_TRUE(n2.leases.accept({1, 5'000, read}, read, {}));
  EXPECT_EQ(n2.node.out.drain<lease_times_request>("n1").size(), 1u) << "this one is lost";
  for (const auto ms : {std::int64_t{1}, 1 + lease_reads::ask_again_ms}) {
    n2.node.ctx.now_ms = ms;
    n2.leases.ask_again_and_refuse_overdue();
  }
  const auto asked = n2.node.out.drain<lease_times_request>("n1");
  ASSERT_EQ(asked.size(), 1u);
  n1.leases.accept_forwarded(node_id{"n2"}, asked[0]);
  EXPECT_TRUE(n1.node.out.drain<lease_times_answer>("n2").empty()) << "no majority has confirmed the leader";
  group.settle();
  auto answers = n1.node.out.drain<lease_times_answer>("n2");
  ASSERT_EQ(answers.size(), 1u);
  n2.leases.leader_answered(answers[0]);
  const auto reads = n2.node.out.drain<query_batch>();
  ASSERT_EQ(reads.size(), 1u);
  EXPECT_EQ(reads[0].index, n1.node.ctx.core->commit());
  EXPECT_EQ(*reads[0].queries.at(0).times, (lease_times{{{a, 400}}}));
}

} // namespace
} // namespace troupe::test::key_expiry_tests
