// How a leader counts the time since leases were renewed.

#include "actors/raft/leases/lease_clock.hpp"
#include "command/limits.hpp"

#include <gtest/gtest.h>

namespace troupe::test::lease_clock_tests {
namespace {

constexpr lease_id a{1}, b{2};
using ids = std::vector<lease_id>;

TEST(lease_clock, a_lease_is_over_when_it_was_not_renewed_for_its_length) {
  lease_clock c;
  c.granted(a, 100);
  c.tick(1'000);
  c.tick(1'099);
  EXPECT_EQ(c.over(9), ids{});
  c.tick(1'100);
  EXPECT_EQ(c.over(9), ids{a});
  EXPECT_EQ(c.over(9), ids{}) << "it is returned once";
}

TEST(lease_clock, a_renewal_counts_from_the_next_tick) {
  lease_clock c;
  c.granted(a, 100);
  c.tick(1'000);
  // The process was halted: the last tick is long past when the renewal is handled.
  EXPECT_EQ(c.renewed(a), index_t{});
  c.tick(5'000);
  EXPECT_EQ(c.over(9), ids{});
  c.tick(5'099);
  EXPECT_EQ(c.over(9), ids{});
  c.tick(5'100);
  EXPECT_EQ(c.over(9), ids{a});
}

TEST(lease_clock, a_lease_that_ended_is_not_over) {
  lease_clock c;
  c.granted(a, 100);
  c.granted(b, 100);
  c.tick(1'000);
  c.ended(a);
  c.tick(2'000);
  EXPECT_EQ(c.over(9), ids{b});
  EXPECT_EQ(c.renewed(a), index_t{}) << "an unknown lease: the state says that it does not exist";
}

TEST(lease_clock, an_id_can_be_used_again) {
  lease_clock c;
  c.granted(a, 100);
  c.tick(1'000);
  c.ended(a);
  c.granted(a, 1'000);
  c.tick(1'200);
  EXPECT_EQ(c.over(9), ids{}) << "the length is that of the new lease";
  c.tick(2'200);
  EXPECT_EQ(c.over(9), ids{a});
}

TEST(lease_clock, a_renewal_in_the_last_moment_names_the_entry_that_may_come_first) {
  lease_clock c;
  c.granted(a, 100);
  c.tick(1'000);
  c.tick(1'100);
  c.ending(c.over(9), index_t{7});
  EXPECT_EQ(c.renewed(a), index_t{7});
  // The entry did not end it.
  c.check_again({a, b});
  EXPECT_EQ(c.over(9), ids{}) << "it was renewed";
  c.tick(1'150);
  c.tick(1'250);
  EXPECT_EQ(c.over(9), ids{a});
  c.check_again({a});
  EXPECT_EQ(c.over(9), ids{a});
}

TEST(lease_clock, returns_no_more_than_asked) {
  lease_clock c;
  for (std::uint64_t i = 1; i <= 5; ++i)
    c.granted(lease_id{i}, 10);
  c.tick(1'000);
  c.tick(1'010);
  EXPECT_EQ(c.over(3).size(), 3u);
  EXPECT_EQ(c.over(3).size(), 2u);
}

/// What a read of these leases, each with a TTL of 100, shows as their time left.
std::vector<std::int64_t> shown(const lease_times& times, const ids& read) {
  std::vector<lease_status> leases;
  for (auto id : read)
    leases.push_back({id, 100});
  times.fill(leases);
  std::vector<std::int64_t> out;
  for (auto& lease : leases)
    out.push_back(lease.left_ms);
  return out;
}

TEST(lease_clock, tells_the_time_that_leases_have_left) {
  using ms = std::vector<std::int64_t>;
  lease_clock c;
  c.granted(a, 100);
  c.granted(b, 100);
  c.tick(1'000);
  c.tick(1'030);
  c.renewed(b);
  const ids all{b, a, lease_id{3}};
  EXPECT_EQ(shown(c.times(all, {}, {}), all), (ms{100, 70, 100})) << "the third was granted since";
  c.tick(1'040);
  c.tick(1'120);
  EXPECT_EQ(shown(c.times({}, {}, {}), all), (ms{20, 0, 100}));
}

TEST(lease_clock, knows_nothing_of_leases_behind_a_full_page) {
  const user_id owner{5};
  const lease_id last{limits::leases_at_once_max + 2};
  lease_clock c;
  c.granted(a, 100);
  for (auto id = b.value; id <= last.value; ++id)
    c.granted(lease_id{id}, 100, owner);
  c.tick(1'000);
  c.tick(1'030);
  EXPECT_EQ(shown(c.times({}, {}, owner), {lease_id{last.value - 1}, last}),
            (std::vector<std::int64_t>{70, -1}));
  EXPECT_EQ(shown(c.times({}, b, owner), {last}), std::vector<std::int64_t>{70});
}

} // namespace
} // namespace troupe::test::lease_clock_tests
