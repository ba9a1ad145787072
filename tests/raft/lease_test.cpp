// Reads by leader lease: dissertation §6.4.1, and the rules that it needs for elections (§4.2.3), leadership
// transfers (§3.10) and changes of the membership (§4.1).

#include "raft/lease.hpp"
#include "tests/raft/raft_stage.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace troupe::raft::lease_tests {
namespace {

struct section_6_4_1 : testing::Test {
  section_6_4_1() {
    s.limits.lease_promise_us = lease_promise_us(s.limits.election_ticks_min, s.limits.tick_us);
    s.limits.lease_drift_permille = 0;
    s.enter_all();
    s.elect("n1");
    renew();
    s.lose_all_messages();
  }

  void pass(const std::string& who, unsigned ticks) {
    for (unsigned i = 0; i < ticks; ++i) {
      s.clock_us += s.limits.tick_us;
      s.tick(who);
    }
  }
  /// Sends a heartbeat and delivers the answers.
  void renew() {
    pass("n1", s.limits.heartbeat_ticks);
    s.settle();
    s.propose("n1", {}); // calls ready(), which handles the answers
  }
  bool answered(const std::string& who, std::uint64_t id) {
    for (auto& ready : s.at(who).reads)
      for (auto known : ready.ids)
        if (known == id) return true;
    return false;
  }

  stage s{{"n1", "n2", "n3"}};
};

TEST_F(section_6_4_1, a_read_within_the_lease_is_answered_without_a_message) {
  s.read("n1", 7);
  EXPECT_TRUE(answered("n1", 7));
  EXPECT_TRUE(s.flying().empty());
}

TEST_F(section_6_4_1, when_the_lease_is_over_a_read_is_confirmed_as_ever) {
  s.clock_us += s.limits.lease_promise_us;
  s.read("n1", 7);
  EXPECT_FALSE(answered("n1", 7));
  EXPECT_TRUE(s.newest<append_request>("n1", "n2"));
  s.settle();
  EXPECT_TRUE(answered("n1", 7));
}

TEST_F(section_6_4_1, it_is_the_clock_that_ends_it_and_not_the_ticks) {
  // The process was suspended. After that a read arrives before the first tick.
  s.isolate("n1");
  s.clock_us += 60 * s.limits.tick_us;
  s.read("n1", 7);
  EXPECT_FALSE(answered("n1", 7));
}

TEST_F(section_6_4_1, it_begins_when_the_round_is_sent_not_when_it_is_answered) {
  s.clock_us += s.limits.lease_promise_us;
  s.read("n1", 7);
  auto round = s.newest<append_request>("n1", "n2")->read_round;
  s.clock_us += s.limits.lease_promise_us - 2;
  s.step("n2", "n1", append_response{s.brain("n1").term(), true, index_t{2}, {}, {}, round});
  s.read("n1", 8);
  EXPECT_TRUE(answered("n1", 8)) << "the lease of the round has not expired";
  s.clock_us += 1;
  s.read("n1", 9);
  EXPECT_FALSE(answered("n1", 9));
}

TEST_F(section_6_4_1, a_minority_gives_no_lease) {
  stage five({"n1", "n2", "n3", "n4", "n5"});
  five.limits = s.limits;
  five.enter_all();
  five.elect("n1");
  for (auto* lost : {"n3", "n4", "n5"})
    five.isolate(lost);
  five.clock_us += five.limits.lease_promise_us;
  five.tick("n1", five.limits.heartbeat_ticks);
  five.settle();
  five.read("n1", 7);
  EXPECT_TRUE(five.at("n1").reads.empty());
}

TEST_F(section_6_4_1, learners_give_no_lease) {
  stage other({"n1", "n2"}, {"n3"});
  other.limits = s.limits;
  other.enter_all();
  other.elect("n1");
  other.isolate("n2");
  other.clock_us += other.limits.lease_promise_us;
  other.tick("n1", other.limits.heartbeat_ticks);
  other.settle();
  other.read("n1", 7);
  EXPECT_TRUE(other.at("n1").reads.empty());
}

TEST_F(section_6_4_1, a_new_leader_answers_nothing_before_its_first_entry_is_committed) {
  stage fresh({"n1", "n2", "n3"});
  fresh.limits = s.limits;
  fresh.enter_all();
  fresh.campaign("n1");
  while (fresh.brain("n1").role() != role_kind::leader) {
    for (auto* who : {"n1", "n2"})
      fresh.persist(who);
    ASSERT_TRUE(fresh.deliver("n1", "n2") || fresh.deliver("n2", "n1"));
  }
  fresh.tick("n1", fresh.limits.heartbeat_ticks);
  auto round = fresh.newest<append_request>("n1", "n2")->read_round;
  ASSERT_GT(round, 0u);
  fresh.step("n2", "n1", append_response{term_t{2}, true, index_t{1}, {}, {}, round});
  fresh.read("n1", 7);
  EXPECT_TRUE(fresh.at("n1").reads.empty());
  fresh.persist("n1");
  fresh.step("n2", "n1", append_response{term_t{2}, true, index_t{2}, {}, {}, round});
  ASSERT_EQ(fresh.at("n1").reads.size(), 1u);
  EXPECT_EQ(fresh.at("n1").reads[0].index, index_t{2});
}

TEST_F(section_6_4_1, a_follower_that_asks_is_answered_at_once) {
  s.read("n3", 7);
  s.deliver("n3", "n1");
  auto* answer = s.newest<read_index_response>("n1", "n3");
  ASSERT_TRUE(answer);
  EXPECT_TRUE(answer->granted);
  EXPECT_FALSE(s.newest<append_request>("n1", "n2"));
}

TEST_F(section_6_4_1, without_the_option_no_promise_is_asked_for) {
  stage plain({"n1", "n2", "n3"});
  plain.enter_all();
  plain.elect("n1");
  plain.read("n1", 7);
  EXPECT_EQ(plain.newest<append_request>("n1", "n2")->lease_promise_us, 0u);
  EXPECT_TRUE(plain.at("n1").reads.empty());
}

// Nothing ends the promise of a follower early.

TEST_F(section_6_4_1, section_4_2_3_a_broken_link_to_the_leader_does_not_free_a_follower) {
  s.isolate("n1");
  s.unreachable("n2", "n1");
  s.unreachable("n3", "n1");
  s.step("n3", "n2", pre_vote_request{term_t{3}, index_t{9}, term_t{2}});
  EXPECT_FALSE(s.newest<pre_vote_response>("n2", "n3")->granted);
  s.step("n3", "n2", vote_request{term_t{3}, index_t{9}, term_t{2}});
  EXPECT_EQ(s.brain("n2").term(), term_t{2});
  s.tick("n2", s.limits.election_ticks_min - 1);
  EXPECT_EQ(s.brain("n2").role(), role_kind::follower) << "it must not campaign either";
  s.tick("n2");
  s.lose_all_messages();
  s.step("n3", "n2", pre_vote_request{term_t{3}, index_t{9}, term_t{2}});
  EXPECT_TRUE(s.newest<pre_vote_response>("n2", "n3")->granted);
}

TEST_F(section_6_4_1, section_4_2_3_a_newer_term_does_not_free_a_follower) {
  s.step("n3", "n2", append_response{term_t{5}, false, {}, {}, {}, 0});
  ASSERT_EQ(s.brain("n2").term(), term_t{5});
  s.persist("n2");
  s.lose_all_messages();
  s.step("n3", "n2", vote_request{term_t{5}, index_t{9}, term_t{2}});
  s.persist("n2");
  EXPECT_FALSE(s.newest<vote_response>("n2", "n3")->granted);
  s.tick("n2", s.limits.election_ticks_min);
  s.step("n3", "n2", vote_request{term_t{5}, index_t{9}, term_t{2}});
  s.persist("n2");
  EXPECT_TRUE(s.newest<vote_response>("n2", "n3")->granted);
}

TEST_F(section_6_4_1, section_4_2_3_a_restart_does_not_free_a_follower) {
  s.restart("n2");
  s.step("n3", "n2", vote_request{term_t{3}, index_t{9}, term_t{2}});
  EXPECT_EQ(s.brain("n2").term(), term_t{2});
  s.tick("n2", s.silence() - 1);
  s.step("n3", "n2", vote_request{term_t{3}, index_t{9}, term_t{2}});
  EXPECT_EQ(s.brain("n2").term(), term_t{2});
  s.tick("n2");
  s.step("n3", "n2", vote_request{term_t{3}, index_t{9}, term_t{2}});
  EXPECT_EQ(s.brain("n2").term(), term_t{3});
}

// Configurations may differ, for instance during the rollout of a new one. The promise that the leader
// requests counts.

struct other_settings : section_6_4_1 {
  /// Restarts n2 with these settings, and ticks until it may vote.
  void restart_n2(unsigned election_ticks_min, std::int64_t tick_us) {
    auto& l = s.limits_of["n2"] = s.limits;
    l.heartbeat_ticks = 1;
    l.election_ticks_min = election_ticks_min;
    l.election_ticks_max = election_ticks_min + 1;
    l.tick_us = tick_us;
    s.restart("n2");
    s.tick("n2", std::max(ticks_lasting(lease_promise_max_us, tick_us), election_ticks_min));
    s.lose_all_messages();
  }
  void hear(std::uint32_t promise_us) {
    s.step("n1", "n2", append_request{term_t{2}, {}, {}, {}, 1, true, {}, promise_us});
    s.unreachable("n2", "n1");
  }
  bool would_vote() {
    s.lose_all_messages();
    s.step("n3", "n2", pre_vote_request{term_t{3}, index_t{9}, term_t{2}});
    return s.newest<pre_vote_response>("n2", "n3")->granted;
  }
  /// The number of ticks until n2 votes.
  unsigned ticks_until_it_votes() {
    unsigned ticks = 0;
    for (; !would_vote(); ++ticks)
      s.tick("n2");
    return ticks;
  }
};

TEST_F(other_settings, a_follower_waits_as_long_as_it_was_asked_to_whatever_its_own_time_outs_are) {
  restart_n2(2, 100'000);
  ASSERT_TRUE(would_vote());
  hear(800'000);
  EXPECT_EQ(ticks_until_it_votes(), 10u);
  s.limits_of.clear();
  restart_n2(50, 100'000);
  hear(800'000);
  EXPECT_EQ(ticks_until_it_votes(), 10u) << "and not longer";
}

TEST_F(other_settings, a_follower_counts_in_its_own_ticks) {
  restart_n2(2, 300'000);
  hear(800'000);
  EXPECT_EQ(ticks_until_it_votes(), 5u) << "three ticks, and the two extra ones";
  hear(100'000);
  EXPECT_EQ(ticks_until_it_votes(), 3u);
}

TEST_F(other_settings, a_shorter_promise_does_not_end_a_longer_one) {
  restart_n2(2, 100'000);
  hear(800'000);
  hear(100'000);
  EXPECT_EQ(ticks_until_it_votes(), 10u);
}

TEST_F(other_settings, no_leader_asks_for_more_than_a_node_is_silent_for_when_it_starts) {
  EXPECT_EQ(lease_promise_us(1'000, 100'000), lease_promise_max_us);
  restart_n2(2, 100'000);
  constexpr std::uint32_t too_long = lease_promise_max_us + 1;
  s.step("n1", "n2", append_request{term_t{2}, {}, {}, {}, 1, true, {}, too_long});
  EXPECT_FALSE(s.brain("n2").leader()) << "no correct core sends this, so it is dropped";
  s.limits.lease_promise_us = too_long;
  EXPECT_DEATH(s.restart("n1"), "a promise longer than");
}

TEST_F(other_settings, section_4_2_3_a_restart_is_silent_for_the_longest_promise_whatever_its_file_says) {
  auto& l = s.limits_of["n2"] = s.limits;
  l.heartbeat_ticks = 1, l.election_ticks_min = 2, l.election_ticks_max = 3;
  s.restart("n2");
  EXPECT_EQ(ticks_until_it_votes(), s.silence());
}

TEST_F(other_settings, nodes_that_start_together_do_not_all_campaign_when_their_silence_ends) {
  std::set<unsigned> after;
  for (int i = 0; i < 20; ++i) {
    s.restart("n2");
    unsigned ticks = 0;
    for (; s.brain("n2").role() == role_kind::follower; ++ticks)
      s.tick("n2");
    EXPECT_GT(ticks, s.silence());
    EXPECT_LE(ticks, s.limits.election_ticks_max);
    after.insert(ticks);
  }
  EXPECT_GE(after.size(), 4u);
}

TEST_F(section_6_4_1, a_single_voter_leads_at_once_when_it_starts_again) {
  stage alone({"n1"});
  alone.limits = s.limits;
  alone.enter("n1", {1, 2, 2}, 2, "n1");
  alone.settle();
  EXPECT_EQ(alone.brain("n1").role(), role_kind::leader);
  alone.read("n1", 7);
  EXPECT_EQ(alone.at("n1").reads.size(), 1u);
}

// Events that end a lease early.

TEST_F(section_6_4_1, section_3_10_a_leadership_transfer_ends_it_for_the_term) {
  s.isolate("n3");
  s.transfer_leadership("n1", "n2"); // timeout_now is in flight
  s.drop("n1", "n2");
  s.read("n1", 7);
  EXPECT_FALSE(answered("n1", 7));
  for (unsigned i = 0; i < s.limits.election_ticks_min; ++i) {
    s.drop("n1", "n2");
    pass("n1", 1);
  }
  s.lose_all_messages();
  ASSERT_EQ(s.brain("n1").role(), role_kind::leader);
  ASSERT_FALSE(s.brain("n1").transferee());
  // The first timeout_now may still arrive.
  renew();
  s.read("n1", 8);
  EXPECT_FALSE(answered("n1", 8));
  s.settle();
  EXPECT_TRUE(answered("n1", 8)) << "by a round, as without a lease";
}

TEST_F(section_6_4_1, section_4_1_other_members_have_to_confirm_anew) {
  member n4{node_id{"n4"}, storage_id{1, 4}, "n4:7000", "n4:8000", false};
  ASSERT_EQ(s.change("n1", add_learner{n4}), change_refusal::none);
  s.lose_all_messages();
  s.read("n1", 7);
  EXPECT_FALSE(answered("n1", 7));
}

TEST_F(section_6_4_1, section_4_2_2_a_leader_that_is_being_removed_has_none) {
  ASSERT_EQ(s.change("n1", remove_member{node_id{"n1"}}), change_refusal::none);
  s.persist("n1");
  // n2 and n3 answer a round, but have not acknowledged the entry.
  pass("n1", s.limits.heartbeat_ticks);
  auto round = s.newest<append_request>("n1", "n2")->read_round;
  for (auto* other : {"n2", "n3"})
    s.step(other, "n1", append_response{s.brain("n1").term(), true, index_t{2}, {}, {}, round});
  s.lose_all_messages();
  ASSERT_EQ(s.brain("n1").role(), role_kind::leader);
  s.read("n1", 7);
  EXPECT_FALSE(answered("n1", 7));
}

TEST(lease_length, allows_for_the_drift_and_for_two_ticks) {
  EXPECT_EQ(lease_promise_us(16, 25'000), 350'000);
  EXPECT_EQ(lease_promise_us(2, 25'000), 0);
  EXPECT_EQ(lease_promise_us(400, 25'000), lease_promise_max_us);
  EXPECT_EQ(lease_length_us(350'000, 0), 350'000);
  EXPECT_EQ(lease_length_us(350'000, 10), 346'534);
  EXPECT_EQ(lease_length_us(350'000, 1000), 175'000);
  EXPECT_EQ(ticks_lasting(350'000, 25'000), 16u);
  EXPECT_EQ(ticks_lasting(350'001, 25'000), 17u);
  EXPECT_EQ(ticks_lasting(1, 1'000'000), 3u);
}

TEST(lease, forgets_the_oldest_rounds_when_none_is_answered) {
  lease l{1'000};
  for (std::uint64_t round = 1; round <= 1'000; ++round)
    l.sent(round, static_cast<std::int64_t>(round) * 10);
  l.confirmed(1);
  EXPECT_FALSE(l.holds(10)) << "that round was dropped";
  l.confirmed(1'000);
  EXPECT_TRUE(l.holds(10'000));
  EXPECT_FALSE(l.holds(11'000));
}

} // namespace
} // namespace troupe::raft::lease_tests
