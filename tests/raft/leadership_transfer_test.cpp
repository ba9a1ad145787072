// Leadership transfer: dissertation §3.10 and §4.2.3.

#include "tests/raft/raft_stage.hpp"

#include <gtest/gtest.h>

namespace troupe::raft::leadership_transfer_tests {
namespace {

struct section_3_10 : testing::Test {
  section_3_10() {
    s.enter_all();
    s.elect("n1");
  }
  stage s{{"n1", "n2", "n3"}};
};

TEST_F(section_3_10, the_named_node_leads_the_next_term_without_a_timeout_or_a_pre_vote) {
  EXPECT_EQ(s.transfer_leadership("n1", "n3"), transfer_outcome::begun);
  EXPECT_TRUE(s.newest<timeout_now>("n1", "n3")) << "it has the whole log already";
  s.take_transcript();
  s.settle();
  EXPECT_EQ(s.brain("n3").role(), role_kind::leader);
  EXPECT_EQ(s.brain("n3").term(), term_t{3});
  EXPECT_EQ(s.brain("n1").leader(), node_id{"n3"});
  EXPECT_EQ(s.brain("n2").leader(), node_id{"n3"});
  EXPECT_EQ(s.take_transcript().find("pre_vote"), std::string::npos);
}

TEST_F(section_3_10, first_the_target_is_brought_up_to_date) {
  s.propose("n1", {"a"});
  EXPECT_EQ(s.transfer_leadership("n1", "n3"), transfer_outcome::begun);
  s.persist("n1");
  s.deliver("n1", "n3");
  EXPECT_FALSE(s.newest<timeout_now>("n1", "n3"));
  s.persist("n3");
  s.deliver("n3", "n1");
  EXPECT_TRUE(s.newest<timeout_now>("n1", "n3"));
  s.settle();
  EXPECT_EQ(s.brain("n3").role(), role_kind::leader);
  EXPECT_EQ(s.log_terms("n3"), (std::vector<std::uint64_t>{1, 2, 2, 3}));
}

TEST_F(section_3_10, meanwhile_nothing_new_is_accepted) {
  s.isolate("n3");
  s.transfer_leadership("n1", "n3");
  EXPECT_EQ(s.brain("n1").propose({proposal{}}, 0), refusal::transferring);
  EXPECT_EQ(s.brain("n1").transferee(), node_id{"n3"});
  EXPECT_EQ(s.brain("n1").get_status().transferee, node_id{"n3"});
}

TEST_F(section_3_10, reads_are_served_meanwhile) {
  s.isolate("n3");
  s.transfer_leadership("n1", "n3");
  s.read("n1", 5);
  s.settle();
  ASSERT_EQ(s.at("n1").reads.size(), 1u);
}

TEST_F(section_3_10, after_an_election_timeout_the_leader_goes_on) {
  s.isolate("n3");
  s.transfer_leadership("n1", "n3");
  for (unsigned i = 0; i < s.limits.election_ticks_min; ++i) {
    EXPECT_EQ(s.brain("n1").propose({proposal{}}, 0), refusal::transferring) << i;
    s.tick("n1");
    s.settle();
  }
  EXPECT_FALSE(s.brain("n1").transferee());
  EXPECT_EQ(s.brain("n1").role(), role_kind::leader);
  EXPECT_EQ(s.brain("n1").propose({proposal{}}, 0), refusal::none);
}

TEST_F(section_3_10, a_broken_link_to_the_target_ends_it_at_once) {
  s.transfer_leadership("n1", "n3");
  s.unreachable("n1", "n3");
  EXPECT_FALSE(s.brain("n1").transferee());
}

TEST_F(section_3_10, a_lost_word_is_said_again) {
  s.transfer_leadership("n1", "n3");
  s.drop("n1", "n3");
  s.tick("n1", s.limits.heartbeat_ticks);
  EXPECT_TRUE(s.newest<timeout_now>("n1", "n3"));
  s.settle();
  EXPECT_EQ(s.brain("n3").role(), role_kind::leader);
}

TEST_F(section_3_10, without_a_name_the_voter_that_holds_most_takes_over) {
  s.isolate("n2");
  s.propose("n1", {"a"});
  s.settle();
  EXPECT_EQ(s.transfer_leadership("n1"), transfer_outcome::begun);
  EXPECT_EQ(s.brain("n1").transferee(), node_id{"n3"});
}

TEST_F(section_3_10, the_target_must_be_a_voter_that_is_heard) {
  EXPECT_EQ(s.transfer_leadership("n1", "n1"), transfer_outcome::leads);
  EXPECT_EQ(s.transfer_leadership("n1", "n9"), transfer_outcome::no_member);
  EXPECT_EQ(s.transfer_leadership("n2", "n3"), transfer_outcome::not_leader);
  EXPECT_EQ(s.transfer_leadership("n2", "n1"), transfer_outcome::leads);
  s.isolate("n3");
  for (unsigned i = 0; i < s.limits.election_ticks_min; ++i) {
    s.tick("n1");
    s.settle();
  }
  EXPECT_EQ(s.transfer_leadership("n1", "n3"), transfer_outcome::unheard);
  EXPECT_EQ(s.transfer_leadership("n1", "n2"), transfer_outcome::begun);
  EXPECT_EQ(s.transfer_leadership("n1"), transfer_outcome::begun) << "the present transfer continues";
  EXPECT_EQ(s.transfer_leadership("n1", "n3"), transfer_outcome::busy);
}

TEST(section_3_10_alone, there_is_nobody_to_take_over_from_a_single_voter) {
  stage s({"n1"}, {"n2"});
  s.enter_all();
  s.settle();
  ASSERT_EQ(s.brain("n1").role(), role_kind::leader);
  EXPECT_EQ(s.transfer_leadership("n1"), transfer_outcome::unheard);
  EXPECT_EQ(s.transfer_leadership("n1", "n2"), transfer_outcome::no_voter);
}

TEST_F(section_3_10, a_word_of_another_term_or_of_another_node_moves_nobody) {
  s.step("n1", "n3", timeout_now{term_t{1}});
  s.step("n2", "n3", timeout_now{term_t{2}});
  EXPECT_EQ(s.brain("n3").role(), role_kind::follower);
  EXPECT_EQ(s.brain("n3").term(), term_t{2});
  s.step("n2", "n1", timeout_now{term_t{2}});
  EXPECT_EQ(s.brain("n1").role(), role_kind::leader);
}

TEST_F(section_3_10, said_twice_it_costs_one_election) {
  s.transfer_leadership("n1", "n3");
  s.step("n1", "n3", timeout_now{term_t{2}});
  s.step("n1", "n3", timeout_now{term_t{2}});
  s.settle();
  EXPECT_EQ(s.brain("n3").term(), term_t{3});
  EXPECT_EQ(s.brain("n3").role(), role_kind::leader);
}

TEST_F(section_3_10, a_learner_does_not_campaign) {
  stage other({"n1", "n2"}, {"n3"});
  other.enter_all();
  other.elect("n1");
  other.step("n1", "n3", timeout_now{term_t{2}});
  EXPECT_EQ(other.brain("n3").role(), role_kind::follower);
}

TEST_F(section_3_10, a_target_that_lacks_what_is_committed_is_not_elected) {
  // A late copy of timeout_now reaches a node that has fallen behind since.
  s.isolate("n3");
  s.propose("n1", {"a"});
  s.settle();
  s.reconnect("n3");
  s.step("n1", "n3", timeout_now{term_t{2}});
  s.settle();
  EXPECT_NE(s.brain("n3").role(), role_kind::leader);
}

TEST_F(section_3_10, section_4_2_3_a_vote_is_asked_for_in_the_leaders_name) {
  s.transfer_leadership("n1", "n3");
  s.deliver("n1", "n3");
  s.persist("n3");
  auto* request = s.newest<vote_request>("n3", "n2");
  ASSERT_TRUE(request);
  EXPECT_TRUE(request->transferred);
  // Without that flag the request is ignored, because n2 hears its leader.
  s.step("n3", "n2", vote_request{term_t{3}, index_t{2}, term_t{2}, false});
  EXPECT_EQ(s.brain("n2").term(), term_t{2});
}

} // namespace
} // namespace troupe::raft::leadership_transfer_tests
