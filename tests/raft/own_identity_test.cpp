// When a node has to stop because of what its log or other nodes say about it.

#include "raft/own_identity.hpp"
#include "raft/peer_identity.hpp"

#include <gtest/gtest.h>

namespace troupe::raft::own_identity_tests {
namespace {

using kind = stop_reason::kind;

struct own_identity_test : testing::Test {
  own_identity_test() {
    for (auto* name : {"n1", "n2", "n3"})
      members.members.push_back({node_id{name},
                                 {1, members.members.size() + 1},
                                 std::string(name) + ":7000",
                                 std::string(name) + ":8000",
                                 true});
    set_members(1, members);
  }
  void set_members(std::uint64_t index, const membership& now) {
    const log_position at{term_t{1}, index_t{index}};
    own.set_members({now, at, now, at}, 10'000);
  }
  membership without_n1() {
    auto others = members;
    others.members.erase(others.members.begin());
    return others;
  }
  membership foreign() {
    auto other = members;
    other.cluster = {8, 8};
    return other;
  }
  std::optional<stop_reason> refused(const char* address, hello_verdict why, const membership& theirs,
                                     bool meets_own_cluster = false) {
    return own.refused(address, {why, "a reason", theirs}, meets_own_cluster, 10'000);
  }

  membership members{{7, 7}, {}};
  own_identity own{
      {node_id{"n1"}, {1, 1}, "n1:7000", "n1:8000", true}, {7, 7}, {"n1:7000", "n2:7000", "n3:7000"}, false};
};

TEST_F(own_identity_test, a_node_that_is_alone_stops_if_another_cluster_has_a_member_in_its_place) {
  EXPECT_FALSE(refused("n4:7000", hello_verdict::foreign_cluster, foreign())) << "it has peers of its own";
  auto alone = members;
  alone.members.resize(1);
  set_members(2, alone);
  auto elsewhere = foreign();
  elsewhere.members.front().peer_address = "n9:7000";
  EXPECT_FALSE(refused("n4:7000", hello_verdict::foreign_cluster, elsewhere));
  EXPECT_EQ(refused("n4:7000", hello_verdict::foreign_cluster, foreign()).value().why, kind::second_cluster);

  own_identity recovered{alone.members.front(), alone.cluster, {"n1:7000"}, /*rebuilt=*/true};
  recovered.set_members({alone, {}, alone, {}}, 0);
  EXPECT_FALSE(recovered.refused("n2:7000", {hello_verdict::foreign_cluster, "", foreign()}, false, 0));
}

TEST_F(own_identity_test, remembers_the_newest_membership_that_names_the_node) {
  set_members(5, members);
  set_members(9, without_n1());
  EXPECT_EQ(own.listed_at(), (log_position{term_t{1}, index_t{5}}));
}

TEST_F(own_identity_test, a_removed_node_stops_after_its_farewell) {
  set_members(9, without_n1());
  EXPECT_FALSE(own.tick(70'000)) << "the node was halted, and others have not heard it yet";
  EXPECT_FALSE(own.tick(70'000 + farewell_ms - 1));
  auto stop = own.tick(70'000 + farewell_ms);
  ASSERT_TRUE(stop);
  EXPECT_EQ(stop->why, kind::removed);
  EXPECT_EQ(stop->members, without_n1());
  EXPECT_FALSE(own.tick(90'000)) << "reported once";
}

TEST_F(own_identity_test, a_refusal_for_a_removal_needs_a_membership_without_the_node) {
  EXPECT_FALSE(refused("n2:7000", hello_verdict::removed, members));
  EXPECT_FALSE(own.tick(20'000));
  EXPECT_FALSE(refused("n2:7000", hello_verdict::removed, without_n1()));
  EXPECT_FALSE(own.tick(20'000));
  EXPECT_TRUE(own.tick(20'000 + farewell_ms));
}

TEST_F(own_identity_test, a_refusal_of_the_own_cluster_stops_the_node) {
  auto stop = refused("n2:7000", hello_verdict::replaced_storage, members);
  ASSERT_TRUE(stop);
  EXPECT_EQ(stop->why, kind::refused);
  EXPECT_EQ(stop->sentence, "a reason");
  EXPECT_EQ(refused("n2:7000", hello_verdict::lost_log, members)->why, kind::lost_log);
  EXPECT_FALSE(refused("n2:7000", hello_verdict::lost_log, without_n1())) << "it concerns another folder";
  EXPECT_FALSE(refused("n2:7000", hello_verdict::accept, members)) << "that is a warning";
}

TEST_F(own_identity_test, most_listed_nodes_in_another_cluster_make_the_folder_foreign) {
  EXPECT_FALSE(refused("n2:7000", hello_verdict::foreign_cluster, foreign()));
  EXPECT_FALSE(refused("elsewhere:7000", hello_verdict::foreign_cluster, foreign())) << "it is not listed";
  EXPECT_FALSE(refused("n3:7000", hello_verdict::foreign_cluster, foreign(), true));
  own.disconnected("n2:7000");
  EXPECT_FALSE(refused("n3:7000", hello_verdict::foreign_cluster, foreign()));
  auto stop = refused("n2:7000", hello_verdict::foreign_cluster, foreign());
  ASSERT_TRUE(stop);
  EXPECT_EQ(stop->why, kind::foreign_folder);
}

} // namespace
} // namespace troupe::raft::own_identity_tests
