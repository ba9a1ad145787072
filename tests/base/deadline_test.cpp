// A deadline counts from the first tick after it was made.

#include "base/deadline.hpp"

#include <gtest/gtest.h>

namespace troupe::deadline_tests {
namespace {

TEST(deadline, counts_from_the_next_tick) {
  deadline d{1'000, 500};
  EXPECT_FALSE(d.passed(1'000)) << "the tick that was known already";
  EXPECT_FALSE(d.passed(1'050));
  EXPECT_FALSE(d.passed(1'549));
  EXPECT_TRUE(d.passed(1'550));
  EXPECT_TRUE(d.passed(1'551));
}

TEST(deadline, has_its_whole_time_after_a_pause_and_before_the_first_tick) {
  for (std::int64_t last_tick : {0, 1'000}) {
    deadline d{last_tick, 500};
    EXPECT_FALSE(d.passed(1'000'000)) << last_tick;
    EXPECT_FALSE(d.passed(1'000'499)) << last_tick;
    EXPECT_TRUE(d.passed(1'000'500)) << last_tick;
  }
}

TEST(deadline, a_pause_after_its_beginning_counts) {
  deadline d{1'000, 500};
  EXPECT_FALSE(d.passed(1'050));
  EXPECT_TRUE(d.passed(1'000'000));
}

TEST(deadline, without_time_passes_with_the_next_tick) {
  EXPECT_TRUE(deadline{}.passed(1));
  EXPECT_FALSE((deadline{1'000, 0}.passed(1'000)));
  EXPECT_TRUE((deadline{1'000, 0}.passed(1'001)));
}

TEST(deadline, its_end_is_known_when_it_counts) {
  deadline d{1'000, 500};
  EXPECT_EQ(d.end_ms(1'010), 1'510);
  d.passed(1'050);
  EXPECT_EQ(d.end_ms(1'200), 1'550);
}

} // namespace
} // namespace troupe::deadline_tests
