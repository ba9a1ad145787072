// The events that the core reports for the log.

#include "tests/raft/raft_stage.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace troupe::raft::events_tests {
namespace {

struct raft_events : testing::Test {
  using lines = std::vector<std::string>;

  /// The events of the node since the last call.
  lines take(const std::string& name) {
    lines out;
    for (auto& e : std::exchange(s.at(name).events, {}))
      out.push_back(describe(e));
    return out;
  }
  void elect_n1() {
    s.enter_all();
    s.elect("n1");
    for (auto* name : {"n1", "n2", "n3"})
      take(name);
  }

  stage s{{"n1", "n2", "n3"}};
};

TEST_F(raft_events, an_election_is_seen_from_both_sides) {
  s.enter_all();
  s.elect("n1");
  EXPECT_EQ(take("n1"), (lines{"pre-candidate for term 2", "candidate in term 2", "leader in term 2"}));
  EXPECT_EQ(take("n2"), (lines{"granted a pre-vote to n1 in term 1", "voted for n1 in term 2",
                               "follower of n1 in term 2"}));
}

TEST_F(raft_events, replication_causes_none) {
  elect_n1();
  for (int i = 0; i < 10; ++i) {
    s.propose("n1", {"a", "b"});
    s.read("n1", static_cast<std::uint64_t>(i));
    s.settle();
    s.tick("n1");
  }
  for (auto* name : {"n1", "n2", "n3"})
    EXPECT_EQ(take(name), lines{}) << name;
}

TEST_F(raft_events, a_refused_vote_has_its_reason) {
  elect_n1();
  s.step("n3", "n2", pre_vote_request{term_t{3}, index_t{9}, term_t{2}});
  s.step("n3", "n2", vote_request{term_t{2}, index_t{9}, term_t{2}});
  s.step("n3", "n2", vote_request{term_t{1}, index_t{9}, term_t{1}});
  s.unreachable("n2", "n1");
  s.step("n3", "n2", vote_request{term_t{3}, index_t{1}, term_t{1}});
  EXPECT_EQ(take("n2"), (lines{"refused a pre-vote to n3 in term 2: a leader was in contact recently",
                               "refused to vote for n3 in term 2: this node has voted or has a leader",
                               "refused to vote for n3 in term 2: its term is stale",
                               "follower without a leader in term 2",
                               "refused to vote for n3 in term 3: its log is behind"}));
}

TEST_F(raft_events, refused_entries_have_their_reason) {
  elect_n1();
  s.step("n1", "n2", append_request{term_t{2}, index_t{7}, term_t{2}, {}, 0, true, {}});
  EXPECT_EQ(take("n2"), (lines{"rejected the entries that n1 sent after entry 7 in term 2: the log of this "
                               "node ends before that"}));
  s.enter("n3", {1, 1, 1}, 2);
  s.step("n1", "n3", append_request{term_t{2}, index_t{2}, term_t{2}, {}, 0, true, {}});
  EXPECT_EQ(take("n3"),
            (lines{"follower of n1 in term 2", "rejected the entries that n1 sent after entry 2 in term 2: "
                                               "the log of this node has another term there"}));
}

TEST_F(raft_events, a_leader_reports_silent_members_and_the_loss_of_its_quorum) {
  elect_n1();
  s.isolate("n3");
  for (unsigned i = 0; i < 2 * s.limits.election_ticks_min; ++i) {
    s.tick("n1");
    s.settle();
  }
  EXPECT_EQ(take("n1"), lines{"n3 is unreachable in term 2"});
  s.reconnect("n3");
  for (unsigned i = 0; i <= s.limits.heartbeat_ticks; ++i) {
    s.tick("n1");
    s.settle();
  }
  EXPECT_EQ(take("n1"), lines{"n3 is reachable again in term 2"});
  s.isolate("n1");
  s.tick("n1", 3 * s.limits.election_ticks_min);
  auto seen = take("n1");
  auto lost = std::find(seen.begin(), seen.end(), "lost contact with the majority in term 2");
  ASSERT_NE(lost, seen.end());
  EXPECT_EQ(*std::next(lost), "follower without a leader in term 2");
}

TEST_F(raft_events, a_leadership_transfer_is_reported) {
  elect_n1();
  s.transfer_leadership("n1", "n2");
  s.settle();
  EXPECT_EQ(take("n1").front(), "leadership transfer to n2 in term 2");
  auto seen = take("n2");
  EXPECT_NE(std::find(seen.begin(), seen.end(), "candidate in term 3, by a leadership transfer"), seen.end());
}

TEST_F(raft_events, one_output_has_a_bounded_number) {
  s.enter_all();
  auto& core = s.brain("n2");
  for (std::size_t i = 0; i < 10 * events_max; ++i)
    core.step(node_id{"n3"}, pre_vote_request{term_t{2}, index_t{1}, term_t{1}});
  EXPECT_EQ(core.ready(1).events.size(), events_max);
}

} // namespace
} // namespace troupe::raft::events_tests
