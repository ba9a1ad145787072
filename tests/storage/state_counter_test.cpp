// Atomic counters (command/counter.hpp), as the state machine applies them.

#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::state_counter_tests {
namespace {

constexpr auto largest = std::numeric_limits<std::int64_t>::max();

command adding(std::string key, std::int64_t by = 1) {
  return command_of({{}, {increment_operation{std::move(key), by}}, {}});
}
std::int64_t sum_of(const command_result& r) {
  return std::get<increment_result>(r.results.at(0)).value;
}

TEST(state_counter, begins_at_0_and_keeps_the_type_of_the_value) {
  driver d;
  EXPECT_EQ(sum_of(d.apply(adding("new", -5))), -5);
  EXPECT_EQ(d.get("new"), "-5");
  EXPECT_EQ(d.m.run(get_query{"new", {}}).items.at(0).type, media_type::json);
  d.apply(command_of({{}, {put_of("text", "41", media_type::text)}, {}}));
  EXPECT_EQ(sum_of(d.apply(adding("text"))), 42);
  auto item = d.m.run(get_query{"text", {}}).items.at(0);
  EXPECT_EQ(item.type, media_type::text);
  EXPECT_EQ(item.version, 2u);
  EXPECT_EQ(item.mod_revision, d.m.revision());
  d.apply(deleting("text"));
  EXPECT_EQ(sum_of(d.apply(adding("text", 7))), 7) << "a deleted key is absent";
}

TEST(state_counter, sees_earlier_operations_of_its_transaction) {
  driver d;
  d.apply(putting("a", "no number"));
  auto r = d.apply(command_of({{},
                               {put_of("a", "10"), increment_operation{"a", 5}, increment_operation{"a", 5},
                                delete_operation{"a"}, increment_operation{"a", 1}, get_operation{"a"}},
                               {}}));
  ASSERT_EQ(r.code, outcome::applied);
  EXPECT_EQ(std::get<increment_result>(r.results[1]).value, 15);
  EXPECT_EQ(std::get<increment_result>(r.results[2]).value, 20);
  EXPECT_EQ(std::get<increment_result>(r.results[4]).value, 1);
  EXPECT_EQ(std::get<get_result>(r.results[5]).found->value.view(), "1");
}

TEST(state_counter, a_refused_increment_changes_nothing) {
  driver d;
  d.apply(putting("text", "one"));
  d.apply(putting("full", std::to_string(largest)));
  auto before = digest_of(d.m);
  for (auto& [key, code] :
       {std::pair{"text", outcome::not_a_number}, std::pair{"full", outcome::counter_overflow}}) {
    auto r = d.apply(command_of({{}, {put_of("other", "x"), increment_operation{key, 1}}, {}}));
    EXPECT_EQ(r.code, code);
    EXPECT_TRUE(r.results.empty());
    EXPECT_EQ(r.revision.value, 2u);
  }
  EXPECT_EQ(d.get("other"), std::nullopt);
  EXPECT_EQ(d.get("full"), std::to_string(largest));
  EXPECT_EQ(digest_of(d.m).size(), before.size());
  // Only the branch that runs counts.
  auto r = d.apply(
      command_of({{{"absent", {}, {}, {}, 1}}, {increment_operation{"text", 1}}, {put_of("b", "1")}}));
  EXPECT_EQ(r.code, outcome::applied);
}

TEST(state_counter, a_retry_gets_the_same_sum) {
  driver d;
  auto c = adding("k", 3);
  c.idempotency = idempotency_stamp{"key", 1, 2};
  EXPECT_EQ(sum_of(d.apply(c)), 3);
  auto again = d.apply(c);
  EXPECT_TRUE(again.replayed);
  EXPECT_EQ(sum_of(again), 3);
  EXPECT_EQ(d.get("k"), "3");
  auto restored = copy_of(d.m);
  ASSERT_TRUE(restored);
  d.m = std::move(*restored);
  EXPECT_EQ(sum_of(d.apply(c)), 3) << "a snapshot has the sum as well";
}

TEST(state_counter, a_late_copy_does_not_contradict_a_refusal) {
  driver d;
  d.apply(putting("k", "text"));
  auto c = adding("k");
  c.idempotency = idempotency_stamp{"key", 1, 2};
  EXPECT_EQ(d.apply(c).code, outcome::not_a_number);
  d.apply(putting("k", "0"));
  EXPECT_EQ(d.apply(c).code, outcome::not_a_number);
  auto restored = copy_of(d.m);
  ASSERT_TRUE(restored);
  d.m = std::move(*restored);
  EXPECT_EQ(d.apply(c).code, outcome::not_a_number);
  EXPECT_EQ(d.get("k"), "0");
}

} // namespace
} // namespace troupe::storage::testing::state_counter_tests
