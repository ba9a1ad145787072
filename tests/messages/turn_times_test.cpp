// The longest turn of an actor, and the lines that slow turns write into the log.

#include "messages/turn_times.hpp"

#include <gtest/gtest.h>

namespace troupe::test::turn_times_tests {
namespace {

using namespace std::chrono_literals;
using lines = std::vector<std::string>;

class turn_times_test : public testing::Test {
protected:
  void take_turn(std::chrono::milliseconds length) {
    const auto began = std::exchange(now, now + length);
    record.add(began, now);
  }

  lines logged;
  turn_record record{"storage", 100ms, [this](const std::string& line) { logged.push_back(line); }};
  turn_record::clock::time_point now{1h};
};

TEST_F(turn_times_test, the_longest_turn_is_shown_for_one_to_two_periods) {
  take_turn(30ms);
  take_turn(5ms);
  EXPECT_EQ(record.longest(now + turn_record::period), 30ms);
  EXPECT_EQ(record.longest(now + 2 * turn_record::period), 0ms);
}

TEST_F(turn_times_test, a_slow_turn_is_logged_with_its_own_request_and_not_with_an_earlier_one) {
  name_turn([] { return "a quick one"; });
  take_turn(99ms);
  take_turn(100ms);
  take_turn(150ms); // It is too soon for another line.
  name_turn([] { return "a patch"; });
  take_turn(400ms);
  EXPECT_EQ(logged,
            (lines{"slow turn: actor=storage ms=100", "slow turn: actor=storage ms=400 request: a patch"}));
}

} // namespace
} // namespace troupe::test::turn_times_tests
