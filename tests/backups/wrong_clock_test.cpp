// Archives of a leader whose clock was wrong for a while.

#include "tests/backups/leader.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::wrong_clock_tests {

using namespace test;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr std::int64_t hour_ms = 3'600'000;

TEST(wrong_clocks, hide_no_later_write_and_add_none_to_earlier_moments) {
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

TEST_F(corrected_clocks, date_an_idle_archive_again_with_one_full_backup) {
  for (int i = 0; i < 5; ++i) {
    l.pass(1'000);
    EXPECT_EQ(l.upload().newest.value().unix_ms, l.unix_ms);
  }
  EXPECT_EQ(to.full_backups().size(), 2U);
}

TEST_F(corrected_clocks, let_the_first_full_backup_serve_the_moments_before_its_date) {
  l.put("b");
  l.core->carry_out(l.order());
  EXPECT_EQ(restore_moment(to.archive(), {.unix_ms = l.unix_ms}).value().state.revision().value, 2U);
}

TEST(wrong_clocks, are_named_if_only_an_idle_time_contradicts_the_date_of_a_write) {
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

TEST_F(corrected_clocks, do_not_hold_up_retention) {
  for (int minute = 0; minute < 6; ++minute) {
    l.put("a");
    l.pass(60'000);
    l.upload();
    l.upload();
  }
  EXPECT_EQ(to.full_backups().size(), 3U);
}

} // namespace troupe::backup::wrong_clock_tests
