#include "tests/checkers/checker_support.hpp"
#include "tests/checkers/history_text.hpp"

namespace troupe::checkers::range_counts_tests {
namespace {

void good(const history& h) {
  expect_ok(check_all(h), h);
}

void bad(const history& h, const std::string& rule = "count") {
  expect_violation(check_all(h), h, rule);
}

/// The prefix a/ has one key at revision 1, two at 2 and 3, and one at 4.
history_builder four_writes() {
  return begin()
      .ok(0, 1, make_put("a/1", "x"), 1)
      .ok(2, 3, make_put("a/2", "x"), 2)
      .ok(4, 5, make_put("b/1", "x"), 3)
      .ok(6, 7, make_erase("a/1"), 4);
}

TEST(range_counts, the_checker_accepts_only_the_exact_count_at_the_reported_revision) {
  good(four_writes().ok(8, 9, make_count("a/", 1), 4));
  bad(four_writes().ok(8, 9, make_count("a/", 0), 4));
  bad(four_writes().ok(8, 9, make_count("a/", 2), 4));
  good(four_writes().ok(8, 9, make_count("a/", 2, true), 3));
  bad(four_writes().ok(8, 9, make_count("a/", 1, true), 3));
}

TEST(range_counts, the_checker_rejects_a_count_at_an_old_revision_that_was_not_requested) {
  bad(four_writes().ok(8, 9, make_count("a/", 2), 3), "revisions");
}

TEST(range_counts, may_include_a_write_of_unknown_outcome_once_it_was_sent) {
  good(four_writes().unknown(8, make_put("a/3", "x")).ok(9, 10, make_count("a/", 2), 5));
  good(four_writes().unknown(8, make_erase("a/2")).ok(9, 10, make_count("a/", 0), 5));
  bad(four_writes().unknown(11, make_put("a/3", "x")).ok(9, 10, make_count("a/", 2), 4));
  bad(four_writes().failed(8, 9, make_put("a/3", "x")).ok(9, 10, make_count("a/", 2), 4));
}

TEST(range_counts, a_history_with_counts_round_trips_through_text) {
  const history h = four_writes().ok(8, 9, make_count("a/", 1), 4).ok(8, 9, make_count("c/", 0, true), 2);
  EXPECT_EQ(parse_history(format_history(h)).value(), h);
}

} // namespace
} // namespace troupe::checkers::range_counts_tests
