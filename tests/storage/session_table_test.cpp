// The bounds of the table of client sessions. state_once_test.cpp tests commands within sessions.

#include "command/limits.hpp"
#include "storage/state/session_table.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::session_table_tests {

namespace {

session_stamp stamp(std::uint64_t id, std::uint64_t sequence = 1) {
  return {session_id{id}, sequence_t{sequence}, sequence_t{1}};
}

void fill(session_table& t, unsigned level) {
  for (std::uint64_t id = 1; id <= limits::sessions_max; ++id)
    ASSERT_TRUE(t.open(session_id{id}, 1'000, level));
}

TEST(session_table, refuses_one_more_at_level_1) {
  session_table t;
  fill(t, 1);
  EXPECT_FALSE(t.open(session_id{20'000}, 1'000, 1));
  EXPECT_EQ(t.admit(stamp(1), 1'000).code, outcome::applied);
}

TEST(session_table, ends_the_least_recently_used_from_level_2_on) {
  session_table t;
  fill(t, 2);
  EXPECT_EQ(t.admit(stamp(1), 1'001).code, outcome::applied);
  EXPECT_TRUE(t.open(session_id{20'000}, 1'002, 2));
  EXPECT_EQ(t.size(), limits::sessions_max);
  EXPECT_EQ(t.admit(stamp(2), 1'002).code, outcome::session_unknown) << "refused, never applied again";
  EXPECT_EQ(t.admit(stamp(1), 1'002).code, outcome::applied);
  EXPECT_EQ(t.admit(stamp(3), 1'002).code, outcome::applied);
}

/// Log time stands still while no node runs, so many sessions can have the same time.
TEST(session_table, ends_the_same_one_on_a_node_that_was_restored) {
  std::mt19937_64 random{test_seed()};
  session_table t;
  fill(t, 2);
  std::int64_t now_ms = 1'000;
  for (std::uint64_t next = 20'000; next < 20'500; ++next) {
    for (int i = 0; i < 20; ++i)
      t.admit(stamp(1 + random() % limits::sessions_max), now_ms);
    if (next % 100 != 0) {
      ASSERT_TRUE(t.open(session_id{next}, now_ms, 2));
      continue;
    }
    session_table restored;
    for (auto& s : t.capture())
      ASSERT_TRUE(restored.load(s.id, s.last_used_ms, *s.state));
    restored.finish_load();
    ASSERT_TRUE(t.open(session_id{next}, now_ms, 2));
    ASSERT_TRUE(restored.open(session_id{next}, now_ms, 2));
    auto a = t.capture(), b = restored.capture();
    ASSERT_EQ(a.size(), b.size());
    for (std::size_t i = 0; i < a.size(); ++i)
      ASSERT_EQ(a[i].id, b[i].id);
    now_ms += static_cast<std::int64_t>(random() % 2);
  }
}

} // namespace

} // namespace troupe::storage::session_table_tests
