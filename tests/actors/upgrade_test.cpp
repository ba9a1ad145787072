// How the feature level of a cluster rises, and what keeps it from rising. "New" nodes know one level more
// than "old" ones.

#include "tests/actors/cluster_fixture.hpp"

namespace troupe::test::upgrade_tests {
namespace {

constexpr feature_level old_level = feature_level_first;
constexpr feature_level new_level = feature_level_first + 1;

class upgrade_test : public cluster_test {
protected:
  void prepare(test_node& n) override {
    n.options.build.known_level = old_level;
    n.options.build.floor = feature_level_first;
  }

  void restart_as(test_node& n, feature_level known) {
    crash(n);
    n.options.build.known_level = known;
    restart(n);
  }
  std::set<feature_level> levels() {
    std::set<feature_level> out;
    for (auto& n : nodes)
      if (n.runs()) out.insert(n.status().level);
    return out;
  }
  bool hold(bool on) {
    command c{{}, {}, hold_feature_level{on}};
    return is_applied(wait_for(*leader(), leader()->ask({0, 5'000, write_request{encode_command(c)}})));
  }
  using set = std::set<feature_level>;
};

TEST_F(upgrade_test, the_level_rises_when_the_last_member_knows_the_next) {
  for (auto& n : nodes) {
    EXPECT_EQ(levels(), set{old_level});
    restart_as(n, new_level);
    pass(3'000);
  }
  EXPECT_EQ(levels(), set{new_level});
  EXPECT_TRUE(put(*leader(), "k", "v"));
}

TEST_F(upgrade_test, a_member_may_go_back_before_and_not_after) {
  auto& n1 = nodes[0];
  restart_as(n1, new_level);
  pass(2'000);
  restart_as(n1, old_level);
  for (auto& n : nodes)
    restart_as(n, new_level), pass(3'000);
  ASSERT_EQ(levels(), set{new_level});
  crash(n1);
  n1.options.build.known_level = old_level;
  ASSERT_FALSE(n1.start()) << "its folder names the level";
  EXPECT_EQ(n1.refused->code, exit_code::refused);
  EXPECT_NE(n1.refused->why.find("feature level 2"), std::string::npos) << n1.refused->why;
}

TEST_F(upgrade_test, an_operation_of_a_later_level_waits_for_it) {
  auto applies = [&](operation op) {
    command c{{}, {}, transaction{{}, {std::move(op)}, {}}};
    return is_applied(wait_for(*leader(), leader()->ask({0, 5'000, write_request{encode_command(c)}})));
  };
  for (feature_level level : {2, 3, 4}) {
    for (auto& n : nodes)
      restart_as(n, level), pass(3'000);
    ASSERT_EQ(levels(), set{level});
    EXPECT_EQ(applies(increment_operation{"n", 1}), level >= 3);
    EXPECT_EQ(applies(delete_range_operation{"n", "o"}), level >= 4);
  }
}

TEST_F(upgrade_test, a_transaction_that_only_reads_leaves_no_entry_in_the_log) {
  const auto ask = [&](const request& r) { return wait_for(follower(), follower().ask(r)).value().body; };
  const auto run = [&](operation op, std::optional<idempotency_stamp> key = {}) {
    return ask({0, 5'000,
                write_request{encode_command({{}, std::move(key), transaction{{}, {std::move(op)}, {}}})}});
  };
  const auto entries_of = [&](std::optional<idempotency_stamp> key) {
    const auto value = std::to_string(now);
    EXPECT_TRUE(put(*leader(), "k", value));
    const auto before = leader()->status().last;
    const auto r = std::get<command_result>(run(get_operation{"k"}, std::move(key)));
    EXPECT_EQ(std::get<get_result>(r.results.at(0)).found.value().value.view(), value);
    return leader()->status().last.value - before.value;
  };
  for (auto& n : nodes)
    restart_as(n, levels::rich_transactions), pass(3'000);
  ASSERT_EQ(levels(), set{levels::rich_transactions});
  EXPECT_EQ(entries_of({}), 0U);
  EXPECT_EQ(entries_of(idempotency_stamp{"key", 1, 2}), 1U);
  const read_request early{get_query{"k", revision_t{1'000}}, consistency::linearizable, false};
  EXPECT_EQ(std::get<query_result>(ask({0, 5'000, early})).code, query_outcome::future);
}

TEST_F(upgrade_test, the_level_stays_while_a_member_is_away) {
  restart_as(nodes[0], new_level);
  restart_as(nodes[1], new_level);
  crash(nodes[2]);
  pass(10'000);
  EXPECT_EQ(levels(), set{old_level}) << "it may come back with the old version";
  nodes[2].options.build.known_level = new_level;
  restart(nodes[2]);
  pass(3'000);
  EXPECT_EQ(levels(), set{new_level});
}

TEST_F(upgrade_test, a_learner_counts_too) {
  join("n4");
  ASSERT_TRUE(is_changed(change(*leader(), member_action::add, "n4")));
  for (std::size_t i = 0; i < 3; ++i)
    restart_as(nodes[i], new_level), pass(3'000);
  EXPECT_EQ(levels(), set{old_level});
  restart_as(nodes[3], new_level);
  pass(3'000);
  EXPECT_EQ(levels(), set{new_level});
}

TEST_F(upgrade_test, the_level_is_held_until_it_is_released) {
  ASSERT_TRUE(hold(true));
  for (auto& n : nodes)
    restart_as(n, new_level), pass(3'000);
  EXPECT_EQ(levels(), set{old_level});
  EXPECT_TRUE(leader()->status().level_held);
  ASSERT_TRUE(hold(false));
  pass(3'000);
  EXPECT_EQ(levels(), set{new_level});
}

TEST_F(upgrade_test, a_node_that_does_not_know_the_level_is_not_let_in) {
  for (auto& n : nodes)
    restart_as(n, new_level), pass(3'000);
  ASSERT_EQ(levels(), set{new_level});
  auto& n4 = join("n4");
  ASSERT_TRUE(n4.told_to_stop());
  EXPECT_EQ(n4.told_to_stop()->code, exit_code::refused);
  EXPECT_NE(n4.told_to_stop()->why.find("install a later version"), std::string::npos)
      << n4.told_to_stop()->why;
}

TEST_F(upgrade_test, nobody_but_the_leader_raises_the_level) {
  command c{{}, {}, raise_feature_level{new_level}};
  auto told = wait_for(follower(), follower().ask({0, 5'000, write_request{encode_command(c)}}));
  ASSERT_TRUE(told);
  auto* why = std::get_if<refusal>(&told->body);
  ASSERT_TRUE(why);
  EXPECT_EQ(why->kind, refusal_kind::not_possible);
  EXPECT_EQ(levels(), set{old_level});
}

TEST_F(upgrade_test, a_restarted_node_knows_the_level_that_its_folder_names) {
  for (auto& n : nodes)
    restart_as(n, new_level), pass(3'000);
  ASSERT_EQ(levels(), set{new_level});
  auto& n = follower();
  isolate(n);
  restart_as(n, new_level);
  pass(500);
  EXPECT_EQ(n.status().level, new_level) << "although no other node can have told it";
}

class upgrade_on_full_disks : public upgrade_test {
protected:
  void prepare(test_node& n) override {
    upgrade_test::prepare(n);
    n.reserve_bytes = 1u << 20;
  }
};

TEST_F(upgrade_on_full_disks, no_node_ends_and_the_level_is_recorded_later) {
  for (auto& n : nodes) {
    if (&n == &nodes.back())
      for (auto& full : nodes)
        full.disk.set_capacity(full.disk.bytes_used());
    restart_as(n, new_level);
    pass(3'000);
  }
  for (auto& n : nodes)
    EXPECT_FALSE(n.told_to_stop()) << n.name() << ": " << n.told_to_stop()->why;
  for (auto& n : nodes)
    crash(n);
  for (auto& n : nodes)
    ASSERT_TRUE(n.start()) << n.refused->why;
  for (auto& n : nodes)
    connect(n);
  pass(5'000);
  for (auto& n : nodes)
    EXPECT_FALSE(n.told_to_stop()) << n.name() << " again: " << n.told_to_stop()->why;
  for (auto& n : nodes)
    n.disk.set_capacity(fault_file_system::unlimited);
  pass(10'000);
  EXPECT_EQ(levels(), set{new_level});
}

} // namespace
} // namespace troupe::test::upgrade_tests
