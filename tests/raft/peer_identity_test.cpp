// The check of a hello against the members of a cluster.

#include "raft/peer_identity.hpp"
#include "tests/raft/bootstrap_cluster.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::raft::peer_identity_tests {
namespace {

using testing::HasSubstr;

/// A cluster of three nodes that has formed, and hellos to its members.
struct check_hello_test : testing::Test {
  void SetUp() override {
    c.start_all();
    c.settle();
    known.committed = known.newest = *c.at(1).folder.accepted;
    known.committed_at = known.newest_at = {term_t{2}, index_t{10}};
  }
  hello greeting(std::size_t node) {
    return {c.at(node).self, c.at(node).addresses, c.at(node).folder, false, {term_t{1}, index_t{1}}};
  }
  hello newcomer(bool joining) {
    return {{node_id{"n9"}, {9, 9}, "host9:7000", "host9:8000", true}, {}, {}, joining, {}};
  }
  hello_verdict verdict(const hello& h) { return check_hello(known, h).verdict; }

  bootstrap_cluster c{3};
  known_members known;
};

TEST_F(check_hello_test, members_are_accepted) {
  EXPECT_EQ(verdict(greeting(2)), hello_verdict::accept);
  EXPECT_FALSE(check_hello(known, greeting(2)).reply);
  auto moved = greeting(2);
  moved.self.peer_address = "elsewhere:7000";
  EXPECT_EQ(verdict(moved), hello_verdict::accept) << "identity is id and storage, not the address";
}

TEST_F(check_hello_test, a_member_that_does_not_know_that_the_cluster_has_formed_is_told) {
  auto unformed = greeting(2);
  unformed.record.formed = false;
  EXPECT_EQ(check_hello(known, unformed).reply, handshake_message{formed_membership{known.newest}});
  known.newest.members.pop_back();
  known.committed = known.newest;
  EXPECT_EQ(check_hello(known, unformed).reply,
            handshake_message{formed_membership{*unformed.record.accepted}})
      << "what it accepted, whatever the members are now";
}

TEST_F(check_hello_test, a_version_below_the_floor_gets_no_reply_while_it_knows_the_level_in_force) {
  auto old = greeting(2);
  old.known_level = 22;
  const auto check = check_hello(known, old, 22, 24);
  EXPECT_EQ(check.verdict, hello_verdict::old_version);
  EXPECT_FALSE(check.reply);
  EXPECT_TRUE(check_hello(known, old, 24, 24).reply);
}

TEST_F(check_hello_test, a_version_that_does_not_know_the_feature_level_is_refused) {
  auto old = greeting(2);
  old.known_level = 2;
  old.version = "0.9";
  EXPECT_EQ(check_hello(known, old, 2).verdict, hello_verdict::accept);
  auto check = check_hello(known, old, 3);
  EXPECT_EQ(check.verdict, hello_verdict::old_version);
  EXPECT_THAT(check.sentence, HasSubstr("n2 at host2:7000 runs trouped 0.9, which supports levels up to 2"));
  EXPECT_TRUE(check.reply);
  auto waiting = newcomer(true);
  waiting.known_level = 2;
  EXPECT_EQ(check_hello(known, waiting, 3).verdict, hello_verdict::old_version);
  waiting.record.accepted = known.newest;
  waiting.record.accepted->cluster = {4, 4};
  EXPECT_EQ(check_hello(known, waiting, 3).verdict, hello_verdict::foreign_cluster)
      << "its version does not matter then";
}

TEST_F(check_hello_test, an_empty_folder_of_a_known_node_is_refused) {
  auto wiped = greeting(2);
  wiped.record = {};
  wiped.self.storage = {3, 3};
  EXPECT_EQ(verdict(wiped), hello_verdict::replaced_storage);
  auto renamed = wiped;
  renamed.self.id = node_id{"n9"};
  EXPECT_EQ(verdict(renamed), hello_verdict::replaced_storage);
  wiped.joining = true;
  EXPECT_EQ(verdict(wiped), hello_verdict::waiting);
  EXPECT_THAT(check_hello(known, wiped).sentence, HasSubstr("troupe member replace n2"));
}

TEST_F(check_hello_test, another_cluster_is_refused) {
  auto foreign = greeting(2);
  foreign.record.accepted->cluster = {4, 4};
  EXPECT_EQ(verdict(foreign), hello_verdict::foreign_cluster);
  foreign.record.formed = false;
  EXPECT_EQ(verdict(foreign), hello_verdict::foreign_cluster);
}

TEST_F(check_hello_test, a_newcomer_waits_until_its_membership_is_committed) {
  EXPECT_EQ(verdict(newcomer(false)), hello_verdict::not_a_member);
  EXPECT_EQ(verdict(newcomer(true)), hello_verdict::waiting);
  EXPECT_THAT(check_hello(known, newcomer(true)).sentence, HasSubstr("troupe member add n9"));
  auto added = newcomer(true).self;
  added.voter = false;
  known.newest.members.push_back(added);
  known.newest_at.index = index_t{11};
  EXPECT_EQ(verdict(newcomer(true)), hello_verdict::waiting) << "an uncommitted membership may be undone";
  known.committed = known.newest;
  known.committed_at = known.newest_at;
  EXPECT_EQ(verdict(newcomer(true)), hello_verdict::accept);
  EXPECT_EQ(check_hello(known, newcomer(true)).reply,
            (handshake_message{formed_membership{known.committed, known.committed_at}}));
  auto other_folder = newcomer(true);
  other_folder.self.storage = {8, 8};
  EXPECT_EQ(verdict(other_folder), hello_verdict::waiting);
}

TEST_F(check_hello_test, a_node_that_is_no_member_here_may_be_newer_or_removed) {
  auto other = greeting(3);
  std::erase_if(known.newest.members, [](auto& m) { return m.id == node_id{"n3"}; });
  EXPECT_EQ(verdict(other), hello_verdict::accept) << "its removal may be undone, and may need its vote";
  known.committed = known.newest;
  EXPECT_EQ(verdict(other), hello_verdict::removed);
  other.listed_at = known.committed_at;
  EXPECT_EQ(verdict(other), hello_verdict::removed);
  other.listed_at = {term_t{2}, index_t{11}};
  EXPECT_EQ(verdict(other), hello_verdict::accept) << "this node lags behind";
  other.listed_at = {term_t{3}, index_t{9}};
  EXPECT_EQ(verdict(other), hello_verdict::accept);
  other.listed_at = {term_t{1}, index_t{11}};
  EXPECT_EQ(verdict(other), hello_verdict::removed) << "a later entry of an earlier term is no later log";
}

} // namespace
} // namespace troupe::raft::peer_identity_tests
