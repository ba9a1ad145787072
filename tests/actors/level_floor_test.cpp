// What becomes of clusters whose feature level is below the floor of this version.

#include "tests/actors/captured_log.hpp"
#include "tests/actors/cluster_fixture.hpp"

#include <gmock/gmock.h>

namespace troupe::test::level_floor_tests {
namespace {

using testing::HasSubstr;

const build_info release_6{24, "0.6.0", feature_level_first};
const build_info release_7{30, "0.7.0", feature_level_first};
const build_info this_version{};

class level_floor_test : public cluster_test {
protected:
  void SetUp() override {
    cluster_test::SetUp();
    pass(2'000);
    ASSERT_TRUE(put(*leader(), "k", "old"));
  }
  void prepare(test_node& n) override { n.options.build = release_6; }

  void replace(test_node& n, const build_info& by) {
    crash(n, crash_mode::process_only);
    n.options.build = by;
    restart(n);
    pass(4'000);
  }
  void stop_all_and_upgrade(std::size_t started) {
    for (auto& n : nodes) {
      crash(n, crash_mode::process_only);
      n.options.build = this_version;
    }
    for (std::size_t i = 0; i < started; ++i)
      restart(nodes[i]);
  }
  bool hold(test_node& n, bool on) {
    return is_applied(
        wait_for(n, n.ask({0, 5'000, write_request{encode_command({{}, {}, hold_feature_level{on}})}})));
  }
  /// Returns the text of the refusal, or an empty string if the request is served.
  std::string why_refused(test_node& n, const request& r) {
    const auto told = wait_for(n, n.ask(r), 10'000).value();
    const auto* why = std::get_if<refusal>(&told.body);
    return why != nullptr ? why->detail : "";
  }
  std::string why_not_ready(test_node& n) {
    auto probe = get_request(0, "k", consistency::linearizable);
    probe.from = {.caller = member_caller, .readiness_probe = true};
    return why_refused(n, probe);
  }
};

TEST_F(level_floor_test, a_cluster_at_the_floor_is_upgraded_node_by_node) {
  for (auto& n : nodes)
    replace(n, release_7);
  for (auto& n : nodes) {
    EXPECT_EQ(n.status().level, feature_level_floor);
    replace(n, this_version);
    EXPECT_EQ(why_not_ready(n), "");
    EXPECT_TRUE(put(n, "k", n.name()));
  }
  EXPECT_EQ(leader()->status().level, feature_level_newest);
}

TEST_F(level_floor_test,
       in_a_cluster_that_is_held_below_it_the_first_new_node_is_not_ready_and_the_others_serve) {
  ASSERT_TRUE(hold(*leader(), true));
  for (auto& n : nodes)
    replace(n, release_7);
  replace(nodes[0], this_version);
  EXPECT_THAT(why_not_ready(nodes[0]), HasSubstr("troupe upgrade --release"));
  EXPECT_TRUE(put(nodes[1], "k", "new"));
  EXPECT_EQ(get(nodes[0], "k"), "new");
}

TEST_F(level_floor_test, a_majority_of_a_stopped_cluster_raises_the_level_and_serves) {
  stop_all_and_upgrade(2);
  EXPECT_EQ(why_refused(nodes[0], put_request(0, "other", "new")), "")
      << "it waits for the election and the raise";
  EXPECT_EQ(nodes[0].status().level, feature_level_floor);
  EXPECT_EQ(get(nodes[1], "k"), "old");
  restart(nodes[2]);
  pass(4'000);
  EXPECT_EQ(nodes[2].status().level, feature_level_newest);
}

TEST_F(level_floor_test,
       a_stopped_cluster_that_is_held_serves_reads_can_go_back_and_takes_writes_once_released) {
  ASSERT_TRUE(hold(*leader(), true));
  stop_all_and_upgrade(3);
  pass(4'000);
  EXPECT_EQ(get(nodes[0], "k"), "old");
  EXPECT_THAT(why_refused(nodes[0], put_request(0, "k", "new")), HasSubstr("troupe upgrade --release"));
  EXPECT_THAT(why_refused(nodes[0], {0, 5'000, renew_leases_request{{lease_id{1}}}}), HasSubstr("--release"));
  replace(nodes[2], release_6);
  EXPECT_FALSE(nodes[2].told_to_stop());
  ASSERT_TRUE(hold(nodes[0], false));
  EXPECT_TRUE(put(nodes[0], "k", "new"));
}

TEST_F(level_floor_test, one_new_node_in_a_running_cluster_below_it_harms_nobody_and_says_what_to_do) {
  captured_log log;
  auto& upgraded = *leader();
  replace(upgraded, this_version);
  EXPECT_THAT(log.take(), HasSubstr("runs trouped 0.6.0, and this version works only with nodes of 0.7.0"));
  EXPECT_THAT(why_not_ready(upgraded), HasSubstr("nodes before 0.7.0 do not count"));
  ASSERT_NE(leader(), &upgraded);
  EXPECT_TRUE(put(*leader(), "k", "new"));
  for (auto& n : nodes)
    EXPECT_FALSE(n.told_to_stop()) << n.name();
  replace(upgraded, release_6);
  EXPECT_EQ(get(upgraded, "k"), "new");
}

TEST_F(cluster_test, the_first_writes_of_a_new_cluster_wait_until_it_has_reached_the_floor) {
  EXPECT_TRUE(put(follower(), "k", "v"));
  EXPECT_GE(follower().status().level, feature_level_floor);
}

} // namespace
} // namespace troupe::test::level_floor_tests
