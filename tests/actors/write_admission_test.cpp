// When a write is admitted, when it waits, and when it is refused.

#include "actors/raft/requests/write_admission.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace troupe::test::write_admission_tests {
namespace {

constexpr storage::work_t window = 100;

class write_admission_test : public testing::Test {
protected:
  /// Returns "go", "wait" or "refused".
  std::string add(char name, const write_cost& cost) {
    const auto verdict = admission_.add(cost);
    if (const auto* share = std::get_if<write_admission::share>(&verdict)) shares_[name] = *share;
    if (const auto* ticket = std::get_if<write_admission::ticket>(&verdict)) names_[*ticket] = name;
    return std::array{"go", "wait", "refused"}.at(verdict.index());
  }
  /// Returns the names of the waiting writes that are admitted now.
  std::string admitted() {
    std::string names;
    while (const auto next = admission_.admit_next()) {
      names += names_.at(next->first);
      shares_[names.back()] = next->second;
    }
    return names;
  }
  std::string end(char name) {
    admission_.end(shares_.at(name));
    return admitted();
  }

  write_admission admission_{6, 1'000, {.light = 10, .window = window}};
  std::map<char, write_admission::share> shares_;
  std::map<write_admission::ticket, char> names_;
};

TEST_F(write_admission_test, the_unanswered_writes_are_bounded_by_count_and_bytes_unless_one_is_alone) {
  EXPECT_EQ(add('a', {5'000}), "go");
  EXPECT_EQ(add('b', {1}), "refused");
  end('a');
  EXPECT_EQ(add('b', {600}), "go");
  EXPECT_EQ(add('c', {401}), "refused");
  for (const char name : {'c', 'd', 'e', 'f', 'g'})
    EXPECT_EQ(add(name, {80}), "go");
  EXPECT_EQ(add('h', {0}), "refused");
  end('g');
  EXPECT_EQ(add('h', {80}), "go");
}

TEST_F(write_admission_test, costly_writes_keep_their_order_and_light_ones_pass_them) {
  EXPECT_EQ(add('a', {.work = 60}), "go");
  EXPECT_EQ(add('b', {.work = 500}), "wait");
  EXPECT_EQ(add('c', {.work = 20}), "wait");
  EXPECT_EQ(add('l', {.work = 10}), "go");
  EXPECT_EQ(end('a'), "b");
  admission_.set_work_of_peers(window);
  EXPECT_EQ(end('b'), "");
  EXPECT_TRUE(admission_.waits_only_for_peers());
  admission_.set_work_of_peers(0);
  EXPECT_EQ(admitted(), "c");
}

TEST_F(write_admission_test, a_waiting_write_that_cannot_grow_the_state_passes_one_that_waits_for_memory) {
  EXPECT_EQ(add('a', {.bytes = 10, .work = window}), "go");
  EXPECT_EQ(add('b', {.bytes = 10, .work = window}), "wait");
  EXPECT_EQ(add('d', {.bytes = 10, .work = window, .may_grow = false}), "wait");
  admission_.set_room({.bytes = 0});
  EXPECT_EQ(end('a'), "d");
}

TEST_F(write_admission_test, writes_that_cannot_grow_the_state_do_not_keep_a_large_one_waiting) {
  admission_.set_room({.bytes = 100});
  EXPECT_EQ(add('a', {10}), "go");
  EXPECT_EQ(add('b', {500}), "wait");
  EXPECT_EQ(add('d', {.bytes = 10, .may_grow = false}), "go");
  EXPECT_EQ(end('a'), "b");
}

TEST_F(write_admission_test, a_write_that_turns_out_to_be_light_leaves_the_queue) {
  for (const char name : {'a', 'b', 'c', 'd'})
    add(name, {.work = std::nullopt});
  EXPECT_EQ(admission_.to_estimate().size(), 3U);
  EXPECT_TRUE(admission_.to_estimate().empty());
  admission_.estimated({50, 5});
  EXPECT_EQ(admitted(), "c");
  EXPECT_EQ(admission_.to_estimate().size(), 1U);
  admission_.estimated({50});
  EXPECT_EQ(end('a'), "bd");
}

TEST_F(write_admission_test, memory_goes_to_the_oldest_write_and_only_the_reserve_and_deletions_pass_it) {
  admission_.set_room({.bytes = 100, .reserve_bytes = 25});
  EXPECT_EQ(add('a', {100}), "go");
  EXPECT_EQ(add('b', {.bytes = 100, .work = 50}), "wait");
  EXPECT_EQ(add('s', {20}), "go");
  EXPECT_EQ(add('t', {20}), "wait");
  EXPECT_EQ(add('d', {.bytes = 50, .work = 500, .may_grow = false}), "go");
  EXPECT_EQ(end('d'), "");
  EXPECT_EQ(end('a'), "b");
  EXPECT_EQ(end('b'), "t");
}

TEST_F(write_admission_test, the_waiting_writes_may_have_their_own_bytes_and_those_that_are_not_used) {
  admission_.set_room({.bytes = 300, .waiting_bytes = 100});
  EXPECT_EQ(add('a', {.bytes = 100, .work = window}), "go");
  for (const char name : {'b', 'c', 'd'})
    EXPECT_EQ(add(name, {.bytes = 100, .work = window}), "wait");
  EXPECT_EQ(add('e', {.bytes = 100, .work = window}), "refused");
}

} // namespace
} // namespace troupe::test::write_admission_tests
