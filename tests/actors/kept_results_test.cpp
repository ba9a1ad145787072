// Results that are kept for their next pages: limits, expiry and cursors.

#include "actors/search/kept_results.hpp"

#include <gtest/gtest.h>

namespace troupe::test::kept_results_tests {
namespace {

kept_results::entry results_of(std::size_t hits, std::size_t value_bytes = 0) {
  kept_results::entry s;
  for (std::size_t i = 0; i < hits; ++i) {
    search_hit h;
    h.key = "k" + std::to_string(i);
    h.value = blob{std::string(value_bytes, 'v')};
    s.hits.push_back(std::move(h));
  }
  s.total = hits;
  return s;
}

TEST(kept_results, a_cursor_leads_back) {
  kept_results p{77};
  auto number = p.add(results_of(5), 100);
  auto place = p.parse(p.cursor(number, 3));
  ASSERT_TRUE(place);
  EXPECT_EQ(place->number, number);
  EXPECT_EQ(place->next, 3u);
  ASSERT_NE(p.find(number, 200), nullptr);
  EXPECT_EQ(p.find(number, 200)->hits.size(), 5u);
}

TEST(kept_results, a_cursor_of_another_process_is_none) {
  kept_results mine{77};
  kept_results other{78};
  auto number = other.add(results_of(1), 0);
  EXPECT_FALSE(mine.parse(other.cursor(number, 1)));
}

TEST(kept_results, what_is_no_cursor_is_refused) {
  kept_results p{77};
  const auto own = p.cursor(1, 2).substr(0, p.cursor(1, 2).find('-'));
  for (auto* text : {"", "-", "-1", "-1-", "-1-2-", "-1-2x", "--1-2", "-1-10001", "99-1-1", "-1--2"})
    EXPECT_FALSE(p.parse(own + text)) << text;
  EXPECT_FALSE(p.parse("x" + own + "-1-2"));
  EXPECT_TRUE(p.parse(own + "-1-10000"));
}

TEST(kept_results, is_forgotten_after_its_time_unless_it_is_used) {
  kept_results p{1};
  auto a = p.add(results_of(1), 0);
  auto b = p.add(results_of(1), 0);
  constexpr std::int64_t first_tick = 1'000'000;
  constexpr auto end = first_tick + kept_results::keep_ms;
  p.expire(first_tick);
  p.expire(end - 1);
  ASSERT_NE(p.find(a, end - 1), nullptr);
  p.expire(end);
  EXPECT_NE(p.find(a, end), nullptr);
  EXPECT_EQ(p.find(b, end), nullptr);
}

TEST(kept_results, the_least_used_go_first_when_there_are_too_many) {
  kept_results p{1};
  std::vector<std::uint64_t> numbers;
  for (std::size_t i = 0; i < kept_results::bytes_max / kept_results::entry_bytes_min; ++i)
    numbers.push_back(p.add(results_of(1), static_cast<std::int64_t>(i)));
  p.find(numbers[0], 1'000);
  auto newest = p.add(results_of(1), 1'001);
  EXPECT_NE(p.find(numbers[0], 1'002), nullptr);
  EXPECT_EQ(p.find(numbers[1], 1'002), nullptr);
  EXPECT_NE(p.find(newest, 1'002), nullptr);
}

TEST(kept_results, bytes_are_bounded_and_the_newest_stays) {
  kept_results p{1};
  auto a = p.add(results_of(3, kept_results::bytes_max / 4), 0);
  auto b = p.add(results_of(3, kept_results::bytes_max / 4), 1);
  EXPECT_EQ(p.find(a, 2), nullptr);
  EXPECT_NE(p.find(b, 2), nullptr);
  auto c = p.add(results_of(5, kept_results::bytes_max / 4), 3);
  EXPECT_EQ(p.find(b, 4), nullptr);
  EXPECT_NE(p.find(c, 4), nullptr);
}

TEST(kept_results, one_party_does_not_end_the_results_of_another) {
  kept_results p{1};
  const auto modest = p.add(results_of(1), 0);
  for (const std::size_t bytes : {kept_results::bytes_max / 5, kept_results::bytes_max})
    for (int count = 0; count < 6; ++count) {
      auto large = results_of(1, bytes);
      large.party = party_id{7};
      EXPECT_NE(p.find(p.add(std::move(large), 0), 0), nullptr);
    }
  EXPECT_NE(p.find(modest, 0), nullptr);
}

} // namespace
} // namespace troupe::test::kept_results_tests
