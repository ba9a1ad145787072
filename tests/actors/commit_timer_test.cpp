// The time from proposal to commit, without a node.

#include "actors/raft/requests/commit_timer.hpp"

#include <gtest/gtest.h>

#include <numeric>

namespace troupe::test::commit_timer_tests {
namespace {

using namespace std::chrono_literals;

/// A leader whose clock the test sets, and which says how often it was read.
struct timed_leader {
  void turn(std::uint64_t last, std::uint64_t commit, std::uint64_t term = 1) {
    timer.leading({term_t{term}, index_t{last}, index_t{commit}}, [this] {
      ++readings;
      return commit_timer::time_point{now};
    });
  }
  std::uint64_t measured() const {
    auto& counts = timer.times().counts();
    return std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
  }

  commit_timer timer;
  std::chrono::nanoseconds now{0};
  int readings = 0;
};

TEST(commit_timer, measures_from_proposal_to_commit) {
  timed_leader n;
  n.turn(1, 0);
  n.timer.tick();
  n.turn(5, 1);
  n.now = 3ms;
  n.turn(5, 4);
  EXPECT_EQ(n.measured(), 0u) << "entry 5 is not committed";
  n.now = 7ms;
  n.turn(5, 5);
  EXPECT_EQ(n.measured(), 1u);
  EXPECT_EQ(n.timer.times().sum(), 7ms);
}

TEST(commit_timer, reads_the_clock_twice_a_tick_however_many_writes_there_are) {
  timed_leader n;
  n.turn(1, 1);
  n.timer.tick();
  for (std::uint64_t last = 2; last < 1'000; ++last)
    n.turn(last, last - 1);
  EXPECT_EQ(n.readings, 2);
  EXPECT_EQ(n.measured(), 1u);
}

TEST(commit_timer, a_slow_commit_does_not_delay_the_next_measurement) {
  timed_leader n;
  n.turn(1, 1);
  for (std::uint64_t last = 2; last < 12; ++last) {
    n.timer.tick();
    n.turn(last, 1);
    n.now += 50ms;
  }
  n.turn(11, 11);
  EXPECT_EQ(n.measured(), 10u);
  EXPECT_EQ(n.timer.times().sum(), 55 * 50ms);
}

TEST(commit_timer, forgets_entries_of_a_former_term) {
  timed_leader n;
  n.turn(1, 1);
  n.timer.tick();
  n.turn(2, 1);
  n.turn(3, 1, 4);
  n.turn(3, 3, 4);
  EXPECT_EQ(n.measured(), 0u) << "entry 2 may be another one now";
}

TEST(commit_timer, is_bounded) {
  timed_leader n;
  n.turn(1, 1);
  for (std::uint64_t last = 2; last < 2'000; ++last) {
    n.timer.tick();
    n.turn(last, 1);
  }
  n.turn(2'000, 2'000);
  EXPECT_EQ(n.measured(), commit_timer::entries_max);
}

} // namespace
} // namespace troupe::test::commit_timer_tests
