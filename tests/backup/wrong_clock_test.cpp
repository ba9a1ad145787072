// Archives of a leader whose clock was wrong for a while.

#include "tests/backup/leader.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::wrong_clock_tests {

using namespace test;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr std::int64_t hour_ms = 3'600'000;

TEST(wrong_clocks, a_restore_to_a_time_before_or_after_a_clock_error_has_the_right_writes) {
  for (const auto error_ms : {hour_ms, -hour_ms, std::int64_t{5'000}})
    for (const unsigned uploads : {0, 1, 2, 3, 4, 5, 6, 7}) {
      SCOPED_TRACE(std::to_string(error_ms) + " ms, uploads " + std::to_string(uploads));
      target to;
      leader l{to};
      const auto put = [&](unsigned bit) {
        l.put("key");
        if ((uploads & bit) != 0) l.upload();
        return l.unix_ms + 5;
      };
      l.upload();
      const auto before = put(0);
      put(1);
      l.unix_ms += error_ms;
      put(2);
      l.unix_ms -= error_ms;
      const auto after = put(4);
      put(0);
      l.upload();
      EXPECT_EQ(restore_moment(to.archive(), {.unix_ms = before}).value().state.revision().value, 1U);
      EXPECT_EQ(restore_moment(to.archive(), {.unix_ms = after}).value().state.revision().value, 4U);
      if (error_ms < 0) continue;
      EXPECT_THAT(restore_moment(to.archive(), {.unix_ms = after - 10}).value().warnings,
                  ElementsAre(HasSubstr("clock")));
    }
}

class corrected_clocks : public ::testing::Test {
protected:
  corrected_clocks() {
    l.put("a");
    l.unix_ms += hour_ms;
    l.upload();
    l.unix_ms -= hour_ms;
  }
  target to;
  leader l{to};
};

TEST_F(corrected_clocks, an_idle_archive_gets_the_corrected_time_and_one_more_full_backup) {
  for (int i = 0; i < 5; ++i) {
    l.pass(1'000);
    EXPECT_EQ(l.upload().newest.value().unix_ms, l.unix_ms);
  }
  EXPECT_EQ(to.full_backups().size(), 2U);
}

TEST_F(corrected_clocks, a_restore_can_use_a_first_full_backup_that_is_dated_in_the_future) {
  l.put("b");
  l.core->carry_out(l.order());
  EXPECT_EQ(restore_moment(to.archive(), {.unix_ms = l.unix_ms}).value().state.revision().value, 2U);
}

TEST(wrong_clocks, a_restore_warns_if_an_idle_period_is_dated_before_the_preceding_write) {
  target to;
  leader l{to};
  l.upload();
  l.pass(2 * hour_ms);
  l.put("b");
  l.upload();
  l.unix_ms -= hour_ms;
  l.upload();
  EXPECT_THAT(restore_moment(to.archive(), {.unix_ms = l.unix_ms}).value().warnings,
              ElementsAre(HasSubstr("clock")));
}

TEST_F(corrected_clocks, retention_continues_after_the_clock_is_corrected) {
  for (int minute = 0; minute < 6; ++minute) {
    l.put("a");
    l.pass(60'000);
    l.upload();
    l.upload();
  }
  EXPECT_EQ(to.full_backups().size(), 3U);
}

} // namespace troupe::backup::wrong_clock_tests
