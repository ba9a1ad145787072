#include "base/fair_shares.hpp"

#include <gtest/gtest.h>

namespace troupe::fair_shares_tests {
namespace {

constexpr party_id greedy{1};
constexpr party_id modest{2};

TEST(fair_shares, the_party_with_the_most_loses_what_it_has_used_least_recently) {
  fair_shares<char> shares;
  EXPECT_EQ(shares.oldest_of_greediest(), std::nullopt);
  shares.add(modest, 'm', 3);
  shares.add(greedy, 'a', 2);
  shares.add(greedy, 'b', 2);
  EXPECT_EQ(shares.oldest_of_greediest(), 'a');
  shares.touch('a');
  EXPECT_EQ(shares.oldest_of_greediest(), 'b');
  shares.remove('b');
  shares.remove('b');
  EXPECT_EQ(shares.oldest_of_greediest(), 'm');
  EXPECT_EQ(shares.weight(), 5U);
  shares.remove('m');
  shares.remove('a');
  EXPECT_EQ(shares.oldest_of_greediest(), std::nullopt);
}

TEST(fair_shares, nobody_makes_room_for_a_party_that_would_then_have_as_much) {
  fair_shares<char> shares;
  shares.add(greedy, 'a');
  shares.add(greedy, 'b');
  EXPECT_EQ(shares.victim_for(modest), 'a');
  EXPECT_EQ(shares.victim_for(modest, 2), std::nullopt);
  EXPECT_EQ(shares.victim_for(greedy), std::nullopt);
  shares.add(modest, 'm');
  EXPECT_EQ(shares.victim_for(modest), std::nullopt);
}

} // namespace
} // namespace troupe::fair_shares_tests
