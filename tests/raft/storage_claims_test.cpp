// Which of several processes with the same storage id takes part: after moves, copies and restarts.

#include "raft/storage_claims.hpp"

#include <gtest/gtest.h>

namespace troupe::raft::storage_claims_tests {
namespace {

using standing = storage_claims::standing;

class storage_claims_test : public testing::Test {
protected:
  standing claim(const std::string& address, bool named) { return claims.claim(address, id, named, now); }
  /// Time passes in ticks, and the process at this address asks with each of them.
  void wait(const std::string& address, std::int64_t ms) {
    for (auto end = now + ms; now < end; now += tick_ms)
      EXPECT_EQ(claim(address, false), standing::waits);
  }
  /// Pings the processes that have to be pinged; those of them that are alive answer.
  void ping(const std::vector<std::string>& alive) {
    auto q = claims.next_ping();
    for (auto& address : q.addresses)
      for (auto& a : alive)
        if (a == address) claims.answered(a, q.number);
  }

  static constexpr std::int64_t tick_ms = 100;
  /// Time is counted from the next tick.
  static constexpr std::int64_t longest_ms = storage_claims::reserved_ms + tick_ms;
  const storage_id id{0, 3};
  const std::string home = "n3:7000"; ///< the address in the membership
  const std::string away = "elsewhere:7000";
  std::int64_t now = 10'000;
  storage_claims claims;
};

TEST_F(storage_claims_test, a_member_where_it_belongs_takes_part_at_once) {
  EXPECT_EQ(claim(home, true), standing::holds);
  EXPECT_EQ(claim(home, true), standing::holds) << "it says hello again";
  EXPECT_EQ(claims.next_ping().number, 0u) << "there is no other process";
}

TEST_F(storage_claims_test, a_copy_beside_the_original_has_to_end) {
  claim(home, true);
  EXPECT_EQ(claim(away, false), standing::waits) << "the original may be gone, and its connection not yet";
  ping({home, away});
  EXPECT_EQ(claim(away, false), standing::copy);
  EXPECT_EQ(claim(home, true), standing::holds);
}

TEST_F(storage_claims_test, a_moved_node_takes_part_when_its_old_connection_is_gone) {
  claim(home, true);
  claim(away, false);
  for (int i = 0; i < 3; ++i) {
    ping({away});
    now += 1'000;
    EXPECT_EQ(claim(away, false), standing::waits) << "the old process has not answered";
  }
  claims.gone(home, now);
  EXPECT_EQ(claim(away, false), standing::waits) << "it may be restarting";
  wait(away, longest_ms);
  EXPECT_EQ(claim(away, false), standing::holds);
}

TEST_F(storage_claims_test, an_answer_from_before_the_other_greeted_proves_nothing) {
  const std::string other = "other:7000";
  claim(home, true);
  claim(away, false);
  auto early = claims.next_ping();
  claims.answered(home, early.number);
  claims.answered(away, early.number);
  // `away` was a copy. Now another process connects, and the original may have ended since its answer.
  EXPECT_EQ(claim(other, false), standing::waits);
  claims.answered(other, early.number);
  EXPECT_EQ(claim(other, false), standing::waits);
  ping({other});
  EXPECT_EQ(claim(other, false), standing::waits);
  ping({home, other});
  EXPECT_EQ(claim(other, false), standing::copy);
}

TEST_F(storage_claims_test, a_copy_that_starts_first_does_not_get_the_place) {
  wait(away, storage_claims::reserved_ms);
  EXPECT_EQ(claim(home, true), standing::holds);
  ping({home, away});
  EXPECT_EQ(claim(away, false), standing::copy);
}

TEST_F(storage_claims_test, a_copy_that_greets_before_there_is_a_clock_waits_as_long) {
  now = 0;
  claim(away, false);
  now = 1'000'000;
  EXPECT_EQ(claim(away, false), standing::waits);
  now += storage_claims::reserved_ms;
  EXPECT_EQ(claim(away, false), standing::holds);
}

TEST_F(storage_claims_test, a_copy_does_not_take_over_while_the_original_restarts) {
  claim(home, true);
  claim(away, false);
  now += 5'000;
  claims.gone(home, now);
  wait(away, storage_claims::reserved_ms);
  EXPECT_EQ(claim(home, true), standing::holds);
}

TEST_F(storage_claims_test, a_copy_does_not_take_over_because_this_node_was_halted) {
  claim(home, true);
  claim(away, false);
  claims.gone(home, now); // handled before the first tick after the halt
  now += 60'000;
  EXPECT_EQ(claim(away, false), standing::waits) << "the original connects again as well";
  now += storage_claims::reserved_ms;
  EXPECT_EQ(claim(away, false), standing::holds);
}

/// It does not know the promises that the moved process has made since.
TEST_F(storage_claims_test, an_original_that_comes_back_after_a_move_has_to_end) {
  claim(home, true);
  claims.gone(home, now);
  wait(away, longest_ms);
  ASSERT_EQ(claim(away, false), standing::holds);
  EXPECT_EQ(claim(home, true), standing::waits);
  ping({home, away});
  EXPECT_EQ(claim(home, true), standing::copy);
  EXPECT_EQ(claim(away, false), standing::holds);
}

TEST_F(storage_claims_test, a_moved_node_that_reconnects_has_its_place_at_once) {
  wait(away, longest_ms);
  ASSERT_EQ(claim(away, false), standing::holds);
  claims.gone(away, now);
  EXPECT_EQ(claim(away, false), standing::holds);
}

TEST_F(storage_claims_test, the_named_address_comes_first_when_several_wait) {
  wait(away, longest_ms);
  ASSERT_EQ(claim(away, false), standing::holds);
  claims.gone(away, now);
  const std::string third = "third:7000";
  for (int ticks = 0; ticks < 2; ++ticks) {
    EXPECT_EQ(claim(third, false), standing::waits);
    EXPECT_EQ(claim(home, true), standing::waits);
    now += tick_ms;
  }
  now += storage_claims::reserved_ms;
  EXPECT_EQ(claim(third, false), standing::waits);
  EXPECT_EQ(claim(home, true), standing::holds);
}

TEST_F(storage_claims_test, other_storages_are_no_concern) {
  claim(home, true);
  EXPECT_EQ(claims.claim(away, storage_id{0, 4}, true, now), standing::holds);
  EXPECT_TRUE(claims.waiting().empty());
}

} // namespace
} // namespace troupe::raft::storage_claims_tests
