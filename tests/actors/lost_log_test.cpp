// A node starts again with a disk that lost entries which the node had acknowledged: a power cut emptied a
// write cache, or an older copy of the folder was restored.

#include "command/health.hpp"
#include "tests/actors/cluster_fixture.hpp"
#include "tests/actors/disk_copy.hpp"

namespace troupe::test::lost_log_tests {
namespace {

class lost_log_test : public cluster_test {
protected:
  void write(int from, int to) {
    for (int i = from; i < to; ++i) {
      for (int waited = 0; waited < 200 && !leader(); ++waited)
        pass(25);
      ASSERT_TRUE(leader()) << state();
      ASSERT_TRUE(put(*leader(), "k" + std::to_string(i), "v"));
    }
    pass(300);
  }
  /// Restarts the node and waits until its peers have checked its identity.
  void return_to_cluster(test_node& n) {
    restart(n);
    pass(1'500);
  }
  /// n acknowledges writes, and then its disk loses them.
  void lose_the_end(test_node& n) {
    write(0, 5);
    crash(n);
    auto before = copy_of(n.disk);
    return_to_cluster(n);
    write(5, 25);
    crash(n);
    put_back(n.disk, before);
  }
  static const member_status& row(const cluster_status& s, const std::string& name) {
    return *std::find_if(s.members.begin(), s.members.end(), [&](auto& m) { return m.id.name == name; });
  }
};

TEST_F(lost_log_test, the_node_is_stopped_and_told_why_and_the_cluster_says_that_it_tolerates_less) {
  auto& n = follower();
  lose_the_end(n);
  return_to_cluster(n);
  ASSERT_TRUE(n.told_to_stop());
  EXPECT_EQ(n.told_to_stop()->code, exit_code::storage);
  EXPECT_NE(n.told_to_stop()->why.find("troupe member replace " + n.name()), std::string::npos)
      << n.told_to_stop()->why;
  auto status = leader()->status();
  EXPECT_TRUE(row(status, n.name()).lost_log);
  auto health = assess(status);
  EXPECT_EQ(health.state, cluster_state::degraded);
  EXPECT_EQ(health.voters_ok, 2u);
  EXPECT_EQ(health.tolerates, 0u);
}

TEST_F(lost_log_test, its_folder_is_not_started_again_whoever_leads) {
  auto& n = follower();
  lose_the_end(n);
  return_to_cluster(n);
  crash(n);
  EXPECT_FALSE(n.start());
  EXPECT_EQ(n.refused->code, exit_code::storage);
  EXPECT_NE(n.refused->why.find("has lost entries"), std::string::npos) << n.refused->why;
}

TEST_F(lost_log_test, it_is_replaced_with_an_empty_folder) {
  auto& n = follower();
  lose_the_end(n);
  return_to_cluster(n);
  crash(n);
  pass(3'000);
  n.replace_disk();
  n.join = true;
  return_to_cluster(n);
  ASSERT_TRUE(is_changed(change(*leader(), member_action::replace, n.name())));
  pass(2'000);
  EXPECT_TRUE(is_changed(change(*leader(), member_action::promote, n.name())));
  pass(500);
  EXPECT_EQ(assess(leader()->status()).summary, "healthy: 3 of 3 voters, tolerates 1 failure");
  EXPECT_EQ(get(n, "k24"), "v");
}

TEST_F(lost_log_test, nodes_that_come_back_with_what_they_had_are_not_stopped) {
  for (int round = 0; round < 4; ++round)
    for (auto& n : nodes) {
      write(0, 3);
      crash(n, crash_mode::reorder);
      write(3, 6);
      return_to_cluster(n);
    }
  for (auto& n : nodes)
    EXPECT_FALSE(n.told_to_stop());
  EXPECT_EQ(assess(leader()->status()).state, cluster_state::healthy) << assess(leader()->status()).summary;
}

} // namespace
} // namespace troupe::test::lost_log_tests
