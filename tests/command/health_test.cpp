// The health computed from a status: the summary for people and the states for scripts.

#include "command/health.hpp"

#include <gtest/gtest.h>

namespace troupe::health_tests {
namespace {

struct health_test : testing::Test {
  health_test() {
    s.cluster = cluster_id{1, 1};
    s.self = s.leader = node_id{"n1"};
    s.role = node_role::leader;
    s.commit = index_t{10'000};
    for (auto* name : {"n1", "n2", "n3"})
      s.members.push_back({node_id{name}, "p", "h", node_role::follower, s.commit, 40, true, true});
    s.members[0].role = node_role::leader;
    s.members[0].last_contact_ms = 0;
  }
  cluster_status s;
};

TEST_F(health_test, three_of_three) {
  auto h = assess(s);
  EXPECT_EQ(h.state, cluster_state::healthy);
  EXPECT_EQ(h.summary, "healthy: 3 of 3 voters, tolerates 1 failure");
  EXPECT_EQ(h.members.at(2).state, member_state::ok);
}

TEST_F(health_test, a_single_node_tolerates_nothing) {
  s.members.resize(1);
  EXPECT_EQ(assess(s).summary, "healthy: 1 of 1 voters, tolerates 0 failures");
}

TEST_F(health_test, one_that_is_not_heard) {
  s.members[2].last_contact_ms = 12'345;
  s.members[2].match = index_t{9'000};
  auto h = assess(s);
  EXPECT_EQ(h.state, cluster_state::degraded);
  EXPECT_EQ(h.summary, "DEGRADED: n3 is not heard for 12 s; 2 of 3 voters, tolerates 0 failures");
  EXPECT_EQ(h.members.at(2).state, member_state::unreachable);
  EXPECT_EQ(h.members.at(2).lag, 1'000u);
}

TEST_F(health_test, the_bounds_of_silence_and_of_lag) {
  s.members[1].last_contact_ms = unheard_after_ms - 1;
  s.members[2].match = s.commit - behind_after_entries;
  EXPECT_EQ(assess(s).state, cluster_state::healthy);
  s.members[1].last_contact_ms = unheard_after_ms;
  EXPECT_EQ(assess(s).members.at(1).state, member_state::unreachable);
  s.members[1].last_contact_ms = 0;
  s.members[2].match = s.commit - behind_after_entries - 1;
  EXPECT_EQ(assess(s).summary, "DEGRADED: n3 is 1001 entries behind; 2 of 3 voters, tolerates 0 failures");
}

TEST_F(health_test, behind_for_long_is_behind_however_little) {
  s.members[2].match = s.commit - 3;
  EXPECT_EQ(assess(s).state, cluster_state::healthy) << "they are on their way";
  EXPECT_EQ(assess(s).members.at(2).lag, 3u);
  s.members[2].keeps_up = false;
  EXPECT_EQ(assess(s).summary, "DEGRADED: n3 is 3 entries behind; 2 of 3 voters, tolerates 0 failures");
  s.members[1].match = index_t{0};
  s.members[1].keeps_up = false;
  EXPECT_EQ(assess(s).state, cluster_state::degraded) << "all are heard, as after an election";
  s.members[1].match = s.members[2].match = s.commit;
  EXPECT_EQ(assess(s).state, cluster_state::healthy) << "they lack nothing";
}

TEST_F(health_test, a_read_replica_that_is_gone_or_full_does_not_degrade_the_cluster) {
  auto& m =
      s.members.emplace_back(member_status{node_id{"r1"}, "p", "h", node_role::learner, {}, 5'000, false});
  m.usage.emplace().memory.full = true;
  EXPECT_EQ(assess(s).problems.size(), 2U) << "the control: a learner does";
  m.read_replica = true;
  EXPECT_EQ(assess(s).state, cluster_state::healthy);
  EXPECT_EQ(assess(s).members.back().state, member_state::unreachable);
  m.last_contact_ms = 0;
  EXPECT_EQ(assess(s).members.back().state, member_state::memory_full);
}

TEST_F(health_test, a_member_whose_disk_lost_its_log_counts_for_nothing) {
  s.members[2].lost_log = true;
  auto h = assess(s);
  EXPECT_EQ(
      h.summary,
      "DEGRADED: the disk of n3 lost acknowledged entries, replace n3; 2 of 3 voters, tolerates 0 failures");
  EXPECT_EQ(to_string(h.members.at(2).state), "log lost");
  s.members[1].last_contact_ms = 5'000;
  EXPECT_EQ(assess(s).state, cluster_state::unavailable) << "though it may be heard";
}

TEST_F(health_test, a_full_disk_is_counted_on_no_more) {
  s.members[2].disk_full = true;
  auto h = assess(s);
  EXPECT_EQ(h.summary, "DEGRADED: the disk of n3 is full; 2 of 3 voters, tolerates 0 failures");
  EXPECT_EQ(h.members.at(2).state, member_state::disk_full);
  s.members[1].disk_full = true;
  h = assess(s);
  EXPECT_EQ(h.state, cluster_state::degraded) << "they still answer";
  EXPECT_EQ(h.tolerates, 0u);
  EXPECT_EQ(h.problems.size(), 2u);
  s.members[1].last_contact_ms = s.members[2].last_contact_ms = unheard_after_ms;
  EXPECT_EQ(assess(s).state, cluster_state::unavailable);
  EXPECT_EQ(assess(s).members.at(2).state, member_state::unreachable) << "that is the worse of both";
}

TEST_F(health_test, a_majority_that_takes_entries_is_needed) {
  s.members[1].last_contact_ms = unheard_after_ms;
  s.members[2].disk_full = true;
  EXPECT_EQ(assess(s).state, cluster_state::degraded) << "what it has space for still commits";
  s.members[2].match = s.commit - 1;
  EXPECT_EQ(assess(s).summary, "UNAVAILABLE: 1 of 3 voters; n2 is not heard for 2 s; the disk of n3 is full");
}

TEST_F(health_test, a_new_leader_does_not_take_silence_for_an_empty_log) {
  s.members[1].match = index_t{0};
  s.members[1].keeps_up = false;
  auto h = assess(s);
  EXPECT_EQ(h.summary, "DEGRADED: n2 has not answered this leader yet; 2 of 3 voters, tolerates 0 failures");
  EXPECT_EQ(h.members.at(1).lag, 0u);
}

TEST_F(health_test, the_leaders_full_disk_is_said_once) {
  s.disk_full = s.members[0].disk_full = true;
  EXPECT_EQ(assess(s).summary, "DEGRADED: the disk of n1 is full; 2 of 3 voters, tolerates 0 failures");
}

TEST_F(health_test, a_leader_alone_of_three_is_unavailable) {
  s.members[1].last_contact_ms = -1;
  s.members[2].last_contact_ms = 5'000;
  auto h = assess(s);
  EXPECT_EQ(h.state, cluster_state::unavailable);
  EXPECT_EQ(h.summary, "UNAVAILABLE: 1 of 3 voters; n2 was never heard; n3 is not heard for 5 s");
}

TEST_F(health_test, a_learner_counts_for_no_majority) {
  s.members.push_back({node_id{"n4"}, "p", "h", node_role::learner, index_t{10}, 40});
  auto h = assess(s);
  EXPECT_EQ(h.state, cluster_state::degraded);
  EXPECT_EQ(h.members.at(3).state, member_state::catching_up);
  EXPECT_EQ(h.voters, 3u);
  EXPECT_EQ(h.tolerates, 1u);
}

TEST_F(health_test, alarms_of_memory_and_disk) {
  s.memory_alarm = s.disk_full = s.members[0].disk_full = true;
  auto h = assess(s);
  EXPECT_EQ(h.state, cluster_state::degraded);
  EXPECT_EQ(h.problems.size(), 2u);
}

TEST_F(health_test, without_a_leader) {
  s.leader = {};
  s.role = node_role::follower;
  EXPECT_EQ(assess(s).state, cluster_state::unavailable);
  EXPECT_EQ(assess(s).summary, "UNAVAILABLE: no leader is known to n1");
  s.cluster = {};
  EXPECT_EQ(assess(s).summary, "UNAVAILABLE: the cluster has not formed yet");
}

TEST_F(health_test, a_node_that_waits_under_the_id_of_a_silent_member_is_named_with_the_command) {
  s.waiting = {s.members[2]};
  EXPECT_TRUE(assess(s).problems.empty()) << "the member is heard";
  s.members[2].last_contact_ms = -1;
  EXPECT_EQ(assess(s).problems,
            std::vector<std::string>{"n3 waits with an empty data folder for troupe member replace n3"});
}

TEST_F(health_test, recovery_is_advised_only_if_the_other_folders_are_no_majority) {
  s.leader = {};
  s.role = node_role::follower;
  s.waiting = {s.members[2]};
  EXPECT_EQ(assess(s).summary, "UNAVAILABLE: no leader is known to n1");
  s.waiting.push_back(s.members[1]);
  EXPECT_EQ(assess(s).summary, "UNAVAILABLE: no leader is known to n1; with empty data folders on n2, n3 no "
                               "majority is left: bring the former folders back, or see troupe recover");
}

TEST_F(health_test, while_the_cluster_forms_the_missing_nodes_are_named) {
  s.cluster = {};
  s.leader = {};
  s.role = node_role::forming;
  for (auto& m : s.members)
    m.role = node_role::forming, m.last_contact_ms = 0;
  EXPECT_EQ(assess(s).summary, "UNAVAILABLE: the cluster has not formed yet");
  s.members[1].last_contact_ms = s.members[2].last_contact_ms = -1;
  auto h = assess(s);
  EXPECT_EQ(h.summary, "UNAVAILABLE: the cluster has not formed yet; n2 is missing; n3 is missing");
  EXPECT_EQ(h.problems, (std::vector<std::string>{"n2 is missing", "n3 is missing"}));
  EXPECT_EQ(h.members.at(2).state, member_state::unreachable);
}

TEST_F(health_test, a_follower_does_not_know_the_others) {
  s.leader = node_id{"n2"};
  s.role = node_role::follower;
  auto h = assess(s);
  EXPECT_EQ(h.state, cluster_state::unknown);
  EXPECT_EQ(h.members.at(2).state, member_state::unknown);
}

TEST_F(health_test, the_index_behind_the_revision) {
  s.revision = revision_t{100};
  EXPECT_EQ(assess(s).index_lag, 0u) << "there is no index";
  s.search.text_on = true;
  s.search.indexed_revision = revision_t{90};
  EXPECT_EQ(assess(s).index_lag, 10u);
}

} // namespace
} // namespace troupe::health_tests
