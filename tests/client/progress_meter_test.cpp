#include "client/cli/progress_meter.hpp"

#include <gtest/gtest.h>

namespace troupe::client::progress_meter_tests {
namespace {

progress_meter writing() {
  return {"writing", [](std::uint64_t n) { return std::to_string(n) + " keys"; }};
}

TEST(progress_meter, shows_share_remaining_time_and_rate) {
  auto meter = writing();
  meter.record(0, 500, 10'000);
  EXPECT_EQ(meter.plain_line(), "writing: 5 %, 500 keys of 10000 keys");
  meter.record(20'000, 2'500, 10'000);
  EXPECT_EQ(meter.plain_line(), "writing: 25 %, 1 min 15 s left, 100 keys/s, 2500 keys of 10000 keys");
  EXPECT_EQ(meter.terminal_line(80), "writing [#####...............] 25 %, 1 min 15 s left, 100 keys/s");
  EXPECT_EQ(meter.terminal_line(40), "writing 25 %, 1 min 15 s left");
  meter.record(21'000, 10'001, 10'000);
  EXPECT_EQ(meter.terminal_line(80),
            "writing [####################] 100 %, 7501 keys/s, 10001 keys of 10000 keys");
}

TEST(progress_meter, no_remaining_time_is_shown_without_a_total) {
  auto meter = writing();
  meter.record(0, 10, 0);
  meter.record(1'000, 30, 0);
  EXPECT_EQ(meter.plain_line(), "writing: 20 keys/s, 30 keys");
}

TEST(progress_meter, the_rate_reflects_only_recent_progress) {
  auto meter = writing();
  meter.record(0, 1, 20'000);
  for (std::uint64_t second = 1; second <= 60; ++second)
    meter.record(second * 1'000, 10'000 + second, 20'000);
  EXPECT_EQ(meter.plain_line(), "writing: 50 %, 2 h 45 min left, 1 keys/s, 10060 keys of 20000 keys");
  for (std::uint64_t second = 61; second <= 90; ++second)
    meter.record(second * 1'000, 10'060, 20'000);
  EXPECT_EQ(meter.plain_line(), "writing: 50 %, 1 min 30 s so far, 10060 keys of 20000 keys");
}

TEST(progress_meter, neither_the_first_step_nor_a_step_back_makes_a_rate) {
  auto meter = writing();
  meter.record(0, 0, 100);
  meter.record(2'000, 90, 100);
  EXPECT_EQ(meter.plain_line(), "writing: 90 %, 2 s so far, 90 keys of 100 keys");
  meter.record(3'000, 10, 100);
  meter.record(4'000, 20, 100);
  EXPECT_EQ(meter.plain_line(), "writing: 20 %, 8 s left, 10 keys/s, 20 keys of 100 keys");
}

TEST(progress_meter, a_note_is_cut_to_the_terminal_width_and_its_control_characters_are_replaced) {
  auto meter = writing();
  meter.set_note("no\x1b[2J leader" + std::string(200, '!'));
  meter.record(0, 0, 0);
  EXPECT_EQ(meter.terminal_line(24), "writing; no?[2J leader!");
  for (std::size_t columns = 1; columns < 120; ++columns) {
    meter.record(columns * 1'000, columns, 500);
    EXPECT_LT(meter.terminal_line(columns).size(), columns);
  }
}

} // namespace
} // namespace troupe::client::progress_meter_tests
