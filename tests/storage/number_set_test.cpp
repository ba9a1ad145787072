#include "storage/state/number_set.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <set>

namespace troupe::storage::number_set_tests {

namespace {

using block = number_set::block;
constexpr std::uint64_t all = ~std::uint64_t{0};

TEST(number_set, takes_memory_for_gaps_only) {
  number_set s;
  for (std::uint64_t n = 0; n < 1'000'000; ++n)
    ASSERT_TRUE(s.insert(n));
  EXPECT_EQ(s.blocks(), (std::vector<block>{{0, 15'625, all}}));
  EXPECT_FALSE(s.insert(77));
  s.insert(2'000'000);
  EXPECT_EQ(s.blocks().size(), 2u);
  s.erase_words_below(10);
  EXPECT_FALSE(s.contains(639));
  EXPECT_TRUE(s.contains(640));
}

TEST(number_set, is_a_set) {
  std::mt19937_64 random{test_seed()};
  for (int round = 0; round < 200; ++round) {
    number_set s;
    std::set<std::uint64_t> model;
    auto span = std::uint64_t{64} << random() % 6;
    std::uint64_t base = 0;
    for (int step = 0; step < 2'000; ++step) {
      auto n = base + random() % span;
      ASSERT_EQ(s.contains(n), model.contains(n));
      ASSERT_EQ(s.insert(n), model.insert(n).second);
      if (random() % 100 != 0) continue;
      base += random() % span;
      s.erase_words_below(base / 64);
      model.erase(model.begin(), model.lower_bound(base / 64 * 64));
      base = base / 64 * 64;
    }
    // Equal sets have equal blocks, however they were built.
    number_set in_order;
    for (auto n : model)
      in_order.insert(n);
    EXPECT_EQ(s, in_order);
    EXPECT_EQ(number_set::from_blocks(s.blocks()), s);
  }
}

TEST(number_set, refuses_blocks_that_no_set_has) {
  auto good = [](std::vector<block> blocks) {
    return number_set::from_blocks(std::move(blocks)).has_value();
  };
  EXPECT_TRUE(good({}));
  EXPECT_TRUE(good({{0, 3, all}, {3, 1, 1}, {4, 1, all}}));
  EXPECT_FALSE(good({{0, 1, 0}})) << "empty";
  EXPECT_FALSE(good({{0, 0, all}})) << "of no length";
  EXPECT_FALSE(good({{0, 2, 1}})) << "long, but not full";
  EXPECT_FALSE(good({{0, 2, all}, {1, 1, 1}})) << "over each other";
  EXPECT_FALSE(good({{0, 2, all}, {2, 1, all}})) << "full ones that touch";
  EXPECT_FALSE(good({{5, 1, 1}, {4, 1, 1}})) << "out of order";
  EXPECT_TRUE(good({{all / 64, 1, all}}));
  EXPECT_FALSE(good({{all / 64, 2, all}})) << "numbers above 64 bits";
  EXPECT_FALSE(good({{all / 64 + 1, 1, 1}})) << "numbers above 64 bits";
}

} // namespace

} // namespace troupe::storage::number_set_tests
