// When snapshots are written, and what the log keeps behind them.

#include "actors/raft/resources/snapshot_policy.hpp"

#include <gtest/gtest.h>

namespace troupe::test::snapshot_policy_tests {
namespace {

constexpr snapshot_limits small{
    .log_bytes = 1'000, .log_entries = 100, .keep_entries = 10, .heard_ticks_max = 5};

snapshot_meta at(std::uint64_t index) {
  return {index_t{index}, term_t{1}, {}};
}

TEST(snapshot_policy, a_snapshot_is_due_when_the_log_is_as_long_as_the_last_one) {
  snapshot_policy p{small};
  p.log_grew(index_t{4}, 999);
  EXPECT_FALSE(p.is_due(index_t{5}));
  p.log_grew(index_t{5}, 1);
  EXPECT_TRUE(p.is_due(index_t{5})) << "at least log_bytes, when there is none yet";
  p.begun();
  p.log_grew(index_t{8}, 300); // while it is being written
  p.written(at(5), 7'000);
  p.log_grew(index_t{19}, 6'699);
  EXPECT_FALSE(p.is_due(index_t{20}));
  p.log_grew(index_t{20}, 1);
  EXPECT_TRUE(p.is_due(index_t{20}));
}

TEST(snapshot_policy, many_small_entries_count_in_proportion_as_well) {
  snapshot_policy p{small};
  EXPECT_FALSE(p.is_due(index_t{99}));
  EXPECT_TRUE(p.is_due(index_t{100}));
  p.begun();
  p.written(at(100), 5'000); // five lengths of the log
  EXPECT_FALSE(p.is_due(index_t{599}));
  EXPECT_TRUE(p.is_due(index_t{600}));
}

/// Writes that replace values in a large state, and writes that make it grow.
TEST(snapshot_policy, snapshots_cost_the_disk_little_more_than_the_log) {
  for (std::uint64_t growth : {0, 30, 100}) {
    snapshot_policy p{small};
    std::uint64_t state = 100'000, log = 0, snapshots = 0;
    for (std::uint64_t index = 1; index < 100'000; ++index) {
      p.log_grew(index_t{index}, 100);
      log += 100;
      state += growth;
      if (!p.is_due(index_t{index})) continue;
      p.begun();
      p.written(at(index), state);
      snapshots += state;
    }
    EXPECT_GT(snapshots, state) << "or nothing was measured";
    EXPECT_LE(snapshots, 2 * log + 100'000) << growth;
  }
}

TEST(snapshot_policy, few_large_entries_are_kept_and_many_small_ones) {
  for (std::uint64_t size : {1, 20, 400}) {
    snapshot_policy p{{.log_bytes = 1'000, .log_entries = 1'000, .keep_entries = 100, .heard_ticks_max = 5}};
    for (std::uint64_t index = 1; index <= 500; ++index)
      p.log_grew(index_t{index}, size);
    p.begun();
    p.log_grew(index_t{600}, 50'000); // while it is being written
    p.written(at(500), 1'000);
    auto kept = 501 - p.first_kept({}, true, false).value;
    EXPECT_LE(kept, 100u);
    EXPECT_LE(kept * size, 250u) << size;
    EXPECT_GE((kept + 1) * size, std::min<std::uint64_t>(100 * size, 230)) << size;
  }
}

raft::follower_status follower(std::uint64_t needs, std::uint64_t silent = 0) {
  raft::follower_status f;
  f.needs = index_t{needs};
  f.ticks_since_contact = silent;
  return f;
}

TEST(snapshot_policy, the_log_keeps_what_followers_need) {
  snapshot_policy p{small};
  p.written(at(1'000), 1);
  p.written(at(2'000), 1);
  raft::status s;
  EXPECT_EQ(p.first_kept(s, true, false), index_t{1'991});
  s.followers = {follower(2'500), follower(1'995)};
  EXPECT_EQ(p.first_kept(s, true, false), index_t{1'991}) << "those keep up";
  s.followers.push_back(follower(600));
  EXPECT_EQ(p.first_kept(s, true, false), index_t{600}) << "one installs the snapshot of 599";
  s.followers.back() = follower(600, 6);
  EXPECT_EQ(p.first_kept(s, true, false), index_t{1'001}) << "away: no more than a snapshot is worth";
  s.followers.back() = follower(1'500, 6);
  EXPECT_EQ(p.first_kept(s, true, false), index_t{1'500});
}

TEST(snapshot_policy, with_values_on_disk_the_log_for_an_absent_follower_is_as_long_as_the_values) {
  snapshot_policy p{small};
  p.set_value_bytes(5'500);
  for (std::uint64_t index = 1'000; index <= 10'000; index += 1'000) {
    p.log_grew(index_t{index}, 1'000);
    p.begun();
    p.written(at(index), 1);
  }
  const auto first_for = [&](std::uint64_t match, bool has_space = true) {
    raft::status s;
    s.followers = {follower(match + 1, 6)};
    s.followers.back().match = index_t{match};
    return p.first_kept(s, has_space, false).value;
  };
  EXPECT_EQ(first_for(5'200), 5'201U);
  EXPECT_EQ(first_for(4'200), 9'001U) << "it needs a snapshot anyway";
  EXPECT_EQ(first_for(0), 5'001U) << "a new leader does not know what it has";
  EXPECT_EQ(first_for(5'200, false), 10'001U);
}

TEST(snapshot_policy, the_disk_comes_before_followers) {
  snapshot_policy p{small};
  p.written(at(2'000), 1);
  raft::status s;
  s.followers = {follower(600)};
  EXPECT_EQ(p.first_kept(s, false, false), index_t{1'991});
  EXPECT_EQ(p.first_kept(s, true, true), index_t{2'001});
}

} // namespace
} // namespace troupe::test::snapshot_policy_tests
