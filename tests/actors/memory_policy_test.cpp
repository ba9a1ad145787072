// Both sides of each threshold of the memory policy.

#include "actors/memory_policy.hpp"

#include <gtest/gtest.h>

namespace troupe::test::memory_policy_tests {
namespace {

enum action : unsigned { none = 0, warn = 1, drop = 2, alarm = 4, hold = 8 };

struct row {
  memory_measurements now;
  unsigned expected = none;
  memory_settings settings = {.limit = 10'000, .quota = 1'000};
};

constexpr memory_settings free_history{.quota = 1'000, .history_uses_free_quota = true};
constexpr row table[] = {
    // The quota.
    {{.logical = 799}, none},
    {{.logical = 800}, warn},
    {{.logical = 899}, warn},
    {{.logical = 900}, warn | drop},
    {{.logical = 999}, warn | drop},
    {{.logical = 1'000}, warn | drop | alarm},
    {{.logical = 900, .alarm = true}, warn | drop | alarm},
    {{.logical = 899, .alarm = true}, warn | drop},
    {{.logical = 1, .alarm = true}, drop},
    {{.logical = 1'000, .history = 500}, warn | drop | alarm},
    {{.logical = 1'000, .history = 500}, drop, free_history},
    // It is exact at any size.
    {{.logical = 79}, none, {.quota = 101}},
    {{.logical = 80}, warn, {.quota = 101}},
    {{.logical = UINT64_MAX / 100 * 80 - 100}, none, {.quota = UINT64_MAX}},
    {{.logical = UINT64_MAX / 100 * 80 + 100}, warn, {.quota = UINT64_MAX}},
    {{.logical = UINT64_MAX}, warn | drop | alarm, {.quota = UINT64_MAX}},
    // The limit.
    {{.logical = 100, .history = 100, .used = 7'199}, none},
    {{.logical = 100, .history = 100, .used = 7'200}, drop},
    {{.logical = 100, .history = 99, .used = 7'200}, none},
    {{.used = 7'599}, none},
    {{.used = 7'600}, alarm},
    {{.used = 7'200, .was_full = true}, alarm},
    {{.used = 7'199, .was_full = true}, none},
    {{.logical = 100, .unindexed = 99, .used = 7'000}, none},
    {{.logical = 100, .unindexed = 100, .used = 7'000}, hold},
    {{.logical = 100, .history = 100, .unindexed = 100, .used = 9'000}, none, {.quota = 1'000}},
    // Peers and indexes.
    {{.peer_full = true}, alarm, {.quota = 1'000}},
    {{.indexes_building = true}, none},
    {{.alarm = true, .indexes_building = true}, drop | alarm},
};

TEST(memory_policy, warns_drops_history_holds_writes_and_raises_the_alarm) {
  for (const auto& r : table) {
    const auto v = judge_memory(r.now, r.settings);
    const unsigned found = (v.warn ? warn : none) | (v.drop_history ? drop : none) |
                           (v.alarm ? alarm : none) | (v.write_room == 0 ? hold : none);
    EXPECT_EQ(found, r.expected) << "row " << &r - table;
  }
}

TEST(memory_policy, history_may_fill_three_quarters_of_the_quota) {
  EXPECT_EQ(judge_memory({.logical = 500, .history = 300}, free_history).history_room, 550U);
  EXPECT_EQ(judge_memory({.logical = 800}, free_history).history_room, 0U);
  EXPECT_EQ(judge_memory({.logical = 200}, {.quota = 3'000, .history_quota = 1'000}).history_room, 550U);
}

} // namespace
} // namespace troupe::test::memory_policy_tests
