// A node whose disk hangs.

#include "actors/raft/resources/disk_stall.hpp"
#include "tests/actors/raft_group.hpp"

#include <cmath>

namespace troupe::test::disk_stall_tests {
namespace {

class disk_stall_test : public testing::Test {
protected:
  disk_stall_test() { group.elect("n1"); }

  void propose() {
    ASSERT_TRUE(n1.ctx.propose(command{}));
    group.settle();
  }
  /// Time passes as on a node, where maintain() is called about once a second.
  void wait(double seconds) {
    for (const auto end = passed_ms + std::lround(seconds * 1'000); passed_ms < end;) {
      passed_ms += 100;
      n1.ctx.now_ms += 100;
      stall.time_entries();
      if (passed_ms % 1'000 == 0) stall.maintain();
      group.settle();
    }
  }

  void sync_for(double seconds) {
    group.hang_disk("n1");
    propose();
    wait(seconds);
    group.mend_disk("n1");
  }

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  disk_stall stall{n1.ctx};
  std::int64_t passed_ms = 0;
};

TEST_F(disk_stall_test, a_leader_hands_over_to_a_node_whose_disk_works) {
  group.hang_disk("n1");
  propose();
  wait(5);
  EXPECT_TRUE(n1.ctx.leads()) << "syncs may take seconds";
  EXPECT_FALSE(stall.hangs());
  wait(2);
  EXPECT_TRUE(stall.hangs());
  EXPECT_FALSE(n1.ctx.leads());
  EXPECT_TRUE(n1.ctx.has_leader());
  group.mend_disk("n1");
  wait(1);
  EXPECT_EQ(stall.waiting_ms(), 0);
}

TEST_F(disk_stall_test, a_leader_stays_when_the_others_store_nothing_either) {
  for (auto* name : {"n1", "n2", "n3"})
    group.hang_disk(name);
  propose();
  wait(20);
  EXPECT_TRUE(stall.hangs());
  EXPECT_TRUE(n1.ctx.leads());
}

TEST_F(disk_stall_test, a_leader_whose_syncs_keep_taking_seconds_hands_over) {
  sync_for(3);
  EXPECT_FALSE(stall.is_slow()) << "one long sync happens";
  sync_for(3);
  EXPECT_TRUE(stall.is_slow());
  sync_for(3);
  EXPECT_FALSE(n1.ctx.leads());
  EXPECT_TRUE(n1.ctx.has_leader());
  wait(60);
  EXPECT_FALSE(stall.is_slow());
}

TEST_F(disk_stall_test, syncs_of_little_more_than_a_second_are_slow_also_with_pauses) {
  for (int syncs = 0; syncs < 8 && n1.ctx.leads(); ++syncs) {
    sync_for(1.3);
    wait(0.9);
  }
  EXPECT_TRUE(stall.is_slow());
  EXPECT_FALSE(n1.ctx.leads());
}

TEST_F(disk_stall_test, a_slow_leader_does_not_hand_over_to_another_slow_disk) {
  node_report slow;
  slow.usage.disk_slow = true;
  for (auto* name : {"n2", "n3"})
    n1.ctx.peers.reported(node_id{name}, slow, 0);
  for (int syncs = 0; syncs < 5; ++syncs)
    sync_for(3);
  EXPECT_TRUE(stall.is_slow());
  EXPECT_TRUE(n1.ctx.leads());
}

TEST_F(disk_stall_test, a_disk_that_stores_something_does_not_hang) {
  for (int second = 0; second < 20; ++second) {
    group.hang_disk("n1");
    propose();
    wait(1);
    group.mend_disk("n1");
    propose();
  }
  EXPECT_FALSE(stall.hangs());
  EXPECT_FALSE(stall.is_slow());
  EXPECT_TRUE(n1.ctx.leads());
  wait(20);
  EXPECT_EQ(stall.waiting_ms(), 0) << "nothing waits";
}

} // namespace
} // namespace troupe::test::disk_stall_tests
