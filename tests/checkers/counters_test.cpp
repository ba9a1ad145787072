#include "tests/checkers/checker_support.hpp"
#include "tests/checkers/counters.hpp"

namespace troupe::checkers::counters_tests {
namespace {

void good(const history& h) {
  expect_ok(check_all(h), h);
}

void bad(const history& h, const std::string& rule = "counters") {
  expect_violation(check_all(h), h, rule);
}

history_builder two_increments() {
  return begin().ok(0, 1, make_increment("n", 1), 1).ok(2, 3, make_increment("n", 2), 2);
}

TEST(counters, count) {
  good(two_increments().ok(4, 5, make_get("n", "2", 2), 2).ok(4, 5, make_increment("m", 1), 3));
  good(begin().ok(0, 9, make_increment("n", 2)).ok(0, 9, make_increment("n", 1)));
}

TEST(counters, follow_real_time) {
  bad(begin().ok(0, 1, make_increment("n", 2)).ok(2, 3, make_increment("n", 1)), "linearizability");
  bad(two_increments().ok(4, 5, make_get("n", "1")), "linearizability");
}

TEST(counters, increment_is_lost) {
  bad(two_increments().ok(2, 3, make_increment("n", 2)));
  bad(two_increments().ok(4, 5, make_final_read("n1", "n", {{.key = "n", .value = "1"}})), "lost");
}

TEST(counters, increment_is_applied_twice) {
  bad(two_increments().ok(4, 5, make_increment("n", 4)));
  bad(two_increments().ok(4, 5, make_get("n", "3")), "linearizability");
}

TEST(counters, unknown_increment_may_come_late_or_never) {
  const auto unknown = two_increments().unknown(2, make_increment("n"));
  good(unknown);
  good(history_builder(unknown).ok(4, 5, make_get("n", "2")).ok(6, 7, make_get("n", "3")));
  good(history_builder(unknown).ok(4, 5, make_increment("n", 3)).ok(6, 7, make_increment("n", 5)));
  good(history_builder(unknown).ok(6, 7, make_final_read("n1", "n", {{.key = "n", .value = "3"}})));
}

TEST(counters, unknown_increment_takes_effect_once_and_not_before_its_call) {
  const auto unknown = two_increments().unknown(10, make_increment("n"));
  bad(history_builder(unknown).ok(20, 21, make_increment("n", 5)));
  bad(history_builder(unknown).ok(4, 5, make_get("n", "3")), "linearizability");
  bad(two_increments().failed(4, 5, make_increment("n")).ok(6, 7, make_increment("n", 4)));
}

TEST(counters, the_first_called_gets_the_smallest_sum) {
  const auto h = with_sums(begin()
                               .unknown(5, make_increment("n"))
                               .unknown(1, make_increment("n"))
                               .unknown(7, make_increment("n"))
                               .ok(8, 9, make_increment("n", 2))
                               .ok(10, 11, make_get("n", "3")));
  EXPECT_EQ(h.operations[1].writes, make_increment("n", 1).writes);
  EXPECT_EQ(h.operations[0].writes, make_increment("n", 3).writes);
  EXPECT_TRUE(h.operations[2].writes.empty());
}

} // namespace
} // namespace troupe::checkers::counters_tests
