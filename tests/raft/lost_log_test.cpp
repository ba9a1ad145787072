// A follower whose disk loses durable entries. Raft assumes that this does not happen (paper, §5.2 and §3.8
// of the dissertation), so a leader that detects it must ignore that follower from then on.

#include "tests/raft/raft_stage.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace troupe::raft::lost_log_tests {
namespace {

class lost_log_test : public testing::Test {
protected:
  lost_log_test() {
    s.enter_all();
    s.elect("n1");
    s.propose("n1", {"a", "b", "c", "d"}); // 3..6
    s.settle();
  }
  follower_status known(const std::string& leader, const std::string& who) {
    for (auto& f : s.brain(leader).get_status().followers)
      if (f.id.name == who) return f;
    return {};
  }
  void pass(unsigned ticks, const std::vector<std::string>& who) {
    for (; ticks > 0; --ticks) {
      for (auto& name : who)
        s.tick(name);
      s.settle();
    }
  }

  stage s{{"n1", "n2", "n3"}};
};

TEST_F(lost_log_test, a_follower_that_lost_acknowledged_entries_is_found_out_and_not_filled_again) {
  s.crash_and_return("n3", 4);
  s.settle();
  EXPECT_EQ(s.at("n1").lost_logs, (std::vector<lost_log>{{node_id{"n3"}, index_t{6}, index_t{4}}}));
  EXPECT_TRUE(known("n1", "n3").lost_log);
  EXPECT_EQ(known("n1", "n3").needs, index_t{7}) << "the leader keeps no log for it";
  s.propose("n1", {"e"});
  pass(2 * s.limits.heartbeat_ticks, {"n1"});
  EXPECT_EQ(s.at("n3").log.size(), 4u);
  EXPECT_EQ(s.brain("n1").commit(), index_t{7}) << "n2 is enough";
  EXPECT_EQ(s.at("n1").lost_logs.size(), 1u) << "reported once";
}

TEST_F(lost_log_test, it_is_no_part_of_a_majority_for_writes_reads_or_the_check_of_the_quorum) {
  s.crash_and_return("n3", 4);
  s.settle();
  s.isolate("n2");
  s.propose("n1", {"e"});
  s.read("n1", 7);
  s.settle();
  EXPECT_EQ(s.brain("n1").commit(), index_t{6});
  EXPECT_TRUE(s.at("n1").reads.empty());
  // The leader ignores all its answers.
  auto term = s.brain("n1").term();
  s.step("n3", "n1", append_response{term, true, index_t{7}, {}, {}, 99});
  s.step("n3", "n1", install_snapshot_response{term, index_t{7}, 0, install_status::installed});
  EXPECT_EQ(s.brain("n1").commit(), index_t{6});
  EXPECT_TRUE(s.at("n1").reads.empty());
  for (unsigned i = 0; i < 2 * s.limits.election_ticks_min; ++i) {
    s.step("n3", "n1", append_response{term, true, index_t{7}, {}, {}, 99});
    s.tick("n1");
  }
  EXPECT_NE(s.brain("n1").role(), role_kind::leader) << "it hears no majority";
}

TEST_F(lost_log_test, it_takes_no_leadership_over_and_a_change_of_members_does_not_count_on_it) {
  s.crash_and_return("n3", 4);
  s.settle();
  EXPECT_EQ(s.transfer_leadership("n1", "n3"), transfer_outcome::unheard);
  EXPECT_EQ(s.change("n1", remove_member{node_id{"n2"}}), change_refusal::unheard);
  EXPECT_EQ(s.change("n1", remove_member{node_id{"n3"}}), change_refusal::none) << "so it can be replaced";
}

TEST_F(lost_log_test, a_sound_one_that_returns_to_a_later_leader_needs_no_snapshot) {
  s.isolate("n3");
  s.propose("n1", {"e", "f"}); // 7, 8
  s.settle();
  ASSERT_EQ(s.transfer_leadership("n1", "n2"), transfer_outcome::begun);
  s.settle();
  ASSERT_EQ(s.brain("n2").role(), role_kind::leader);
  s.snapshot("n2", 8, 5); // it keeps what n3 lacks
  s.reconnect("n3");
  s.crash_and_return("n3");
  pass(3 * s.limits.heartbeat_ticks, {"n2"});
  EXPECT_EQ(s.brain("n3").last_index(), s.brain("n2").last_index());
  EXPECT_EQ(s.brain("n3").get_status().first_index, index_t{1}) << "a snapshot would have replaced its log";
}

TEST_F(lost_log_test, it_stays_known_when_it_is_started_again) {
  s.crash_and_return("n3", 4);
  s.settle();
  s.crash_and_return("n3");
  s.settle();
  EXPECT_TRUE(known("n1", "n3").lost_log);
  EXPECT_EQ(s.at("n3").log.size(), 4u);
}

TEST_F(lost_log_test, the_disk_that_does_hold_it_all_is_welcome_again) {
  // The first one started with an old copy of its folder.
  auto whole = s.at("n3").log;
  s.crash_and_return("n3", 4);
  s.settle();
  ASSERT_TRUE(known("n1", "n3").lost_log);
  s.at("n3").log = whole;
  s.crash_and_return("n3");
  s.settle();
  EXPECT_FALSE(known("n1", "n3").lost_log);
  EXPECT_EQ(known("n1", "n3").match, index_t{6});
}

TEST_F(lost_log_test, another_disk_under_its_id_is_another_member) {
  s.crash_and_return("n3", 4);
  s.settle();
  ASSERT_EQ(s.change("n1", remove_member{node_id{"n3"}}), change_refusal::none);
  s.settle();
  s.leave("n3");
  s.enter_empty("n3");
  ASSERT_EQ(s.change("n1", add_learner{{node_id{"n3"}, {9, 9}, "n3", "n3", false}}), change_refusal::none);
  pass(2 * s.limits.heartbeat_ticks, {"n1"});
  EXPECT_FALSE(known("n1", "n3").lost_log);
  EXPECT_EQ(known("n1", "n3").match, s.brain("n1").last_index());
  EXPECT_EQ(s.change("n1", promote_learner{node_id{"n3"}}), change_refusal::none);
}

TEST_F(lost_log_test, a_learner_that_lost_entries_is_not_promoted) {
  stage other({"n1", "n2"}, {"n3"});
  other.enter_all();
  other.elect("n1");
  other.propose("n1", {"a", "b"});
  other.settle();
  other.crash_and_return("n3", 2);
  other.tick("n1", 2 * other.limits.heartbeat_ticks);
  other.settle();
  EXPECT_EQ(other.at("n3").log.size(), 2u);
  EXPECT_EQ(other.change("n1", promote_learner{node_id{"n3"}}), change_refusal::behind);
}

// None of this may affect a node with a correct disk.

TEST_F(lost_log_test, a_sound_follower_that_returns_counts_as_soon_as_it_has_answered) {
  s.isolate("n2");
  s.crash_and_return("n3");
  s.propose("n1", {"e"});
  EXPECT_EQ(known("n1", "n3").match, index_t{6}) << "as its former process acknowledged";
  EXPECT_EQ(known("n1", "n3").needs, index_t{7});
  s.settle();
  EXPECT_TRUE(s.at("n1").lost_logs.empty());
  EXPECT_EQ(known("n1", "n3").match, index_t{7});
  EXPECT_EQ(s.brain("n1").commit(), index_t{7});
}

TEST_F(lost_log_test, what_was_not_acknowledged_may_be_lost) {
  s.propose("n1", {"e", "f"});
  s.deliver("n1", "n3");
  ASSERT_EQ(s.at("n3").log.size(), 8u);
  s.crash_and_return("n3", 6); // before the disk had them
  s.settle();
  EXPECT_TRUE(s.at("n1").lost_logs.empty());
  EXPECT_EQ(known("n1", "n3").match, index_t{8});
}

TEST_F(lost_log_test, until_it_has_shown_its_log_the_word_of_the_former_process_commits_nothing) {
  // n3 has entry 7 on its disk before the leader has.
  s.isolate("n2");
  s.propose("n1", {"e"});
  s.deliver("n1", "n3");
  s.persist("n3");
  while (s.deliver("n3", "n1"))
    ;
  ASSERT_EQ(known("n1", "n3").match, index_t{7});
  s.crash_and_return("n3", 6);
  s.persist("n1");
  EXPECT_EQ(s.brain("n1").commit(), index_t{6}) << "only n1 has it";
}

TEST_F(lost_log_test, a_later_leader_may_have_cut_the_entries_off) {
  // n1 is isolated while n1 and n3 have entry 7; n2 replaces the entry.
  s.isolate("n2");
  s.propose("n1", {"e"});
  s.settle();
  s.reconnect("n2");
  s.crash_and_return("n3", 6); // a lie that n1 could tell, but it does not lead any more
  s.lose_all_messages();
  s.isolate("n1");
  s.tick("n3", s.silence());
  s.elect("n2");
  s.propose("n2", {"x"});
  s.settle();
  EXPECT_TRUE(s.at("n2").lost_logs.empty());
  EXPECT_EQ(known("n2", "n3").match, s.brain("n2").last_index());
}

TEST_F(lost_log_test, entries_that_the_leader_has_compacted_are_asked_for_by_their_number) {
  s.crash_and_return("n3"); // nothing has been delivered yet
  s.lose_all_messages();
  s.isolate("n3");
  s.propose("n1", {"e", "f"});
  s.settle();
  s.snapshot("n1", 8, 9);
  s.reconnect("n3");
  pass(3 * s.limits.heartbeat_ticks, {"n1"});
  EXPECT_TRUE(s.at("n1").lost_logs.empty());
  EXPECT_EQ(known("n1", "n3").match, index_t{8}) << "because of the snapshot";

  s.isolate("n3");
  s.propose("n1", {"g", "h"});
  s.settle();
  s.snapshot("n1", 10, 11);
  s.reconnect("n3");
  s.at("n3").snapshot = {};
  s.at("n3").before = {};
  s.at("n3").log.clear();
  for (std::uint64_t i = 1; i <= 5; ++i)
    s.at("n3").log.push_back(i == 1 ? s.at("n2").log[0] : s.at("n2").log[i - 1]);
  s.crash_and_return("n3");
  s.settle();
  EXPECT_EQ(s.at("n1").lost_logs, (std::vector<lost_log>{{node_id{"n3"}, index_t{8}, index_t{5}}}));
}

} // namespace
} // namespace troupe::raft::lost_log_tests
