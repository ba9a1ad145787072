// The deletion of a range (command/delete_range.hpp), as the state machine applies it.

#include "command/limits.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

namespace troupe::storage::testing::state_delete_range_tests {
namespace {

command clearing(std::string start, std::string end) {
  return command_of({{}, {delete_range_operation{std::move(start), std::move(end)}}, {}});
}
std::uint64_t deleted_by(const command_result& r) {
  return std::get<delete_range_result>(r.results.at(0)).deleted;
}
std::vector<std::string> keys(const driver& d, std::optional<revision_t> at = {}) {
  range_query all;
  all.at = at;
  return d.keys(all);
}
using names = std::vector<std::string>;

/// Puts `count` keys, which begin with `prefix` and have `size` bytes.
void fill(driver& d, const std::string& prefix, std::size_t count, std::size_t size) {
  transaction t;
  for (std::size_t i = 0, bytes = 0; i < count; ++i) {
    auto number = std::to_string(i);
    t.success.push_back(put_of(prefix + std::string(size - prefix.size() - number.size(), '0') + number, ""));
    bytes += size;
    if (bytes < (8u << 20) && t.success.size() < 50'000 && i + 1 < count) continue;
    ASSERT_EQ(d.apply(command_of(std::exchange(t, {}))).code, outcome::applied);
    bytes = 0;
  }
}

TEST(state_delete_range, takes_one_revision_and_leaves_the_history) {
  driver d;
  for (const char* key : {"a", "b", "b/1", "b/2", "c"})
    d.apply(putting(key, "v"));
  auto r = d.apply(clearing("b", "c"));
  EXPECT_EQ(deleted_by(r), 3u);
  EXPECT_EQ(r.revision.value, 6u);
  EXPECT_EQ(keys(d), (names{"a", "c"}));
  EXPECT_EQ(d.m.keys(), 2u);
  EXPECT_EQ(keys(d, revision_t{5}), (names{"a", "b", "b/1", "b/2", "c"}));
  EXPECT_EQ(deleted_by(d.apply(clearing("b", ""))), 1u) << "no upper bound";
  EXPECT_EQ(deleted_by(d.apply(clearing("", ""))), 1u);
  EXPECT_TRUE(keys(d).empty());
}

TEST(state_delete_range, without_a_key_takes_no_revision) {
  driver d;
  d.apply(putting("a", "v"));
  d.apply(deleting("a"));
  for (auto& [start, end] : {std::pair{"", ""}, std::pair{"a", "b"}, std::pair{"b", "a"}}) {
    auto r = d.apply(clearing(start, end));
    EXPECT_EQ(r.code, outcome::applied);
    EXPECT_EQ(deleted_by(r), 0u);
    EXPECT_EQ(r.revision.value, 2u);
  }
}

TEST(state_delete_range, sees_earlier_operations_and_is_seen_by_later_ones) {
  driver d;
  d.apply(putting("n/old", "no number"));
  auto r =
      d.apply(command_of({{},
                          {put_of("n/new", "5"), delete_range_operation{"n/", "n0"},
                           increment_operation{"n/old", 1}, increment_operation{"n/new", 1},
                           get_operation{"n/new"}, delete_range_operation{"n/", "n0"}, put_of("n/x", "")},
                          {}}));
  ASSERT_EQ(r.code, outcome::applied);
  EXPECT_EQ(std::get<delete_range_result>(r.results[1]).deleted, 2u);
  EXPECT_EQ(std::get<increment_result>(r.results[2]).value, 1);
  EXPECT_EQ(std::get<increment_result>(r.results[3]).value, 1);
  EXPECT_EQ(std::get<delete_range_result>(r.results[5]).deleted, 2u);
  EXPECT_EQ(keys(d), names{"n/x"});
}

TEST(state_delete_range, refuses_more_keys_than_the_limit_and_changes_nothing) {
  driver d;
  fill(d, "k", limits::deleted_range_keys_max + 1, 8);
  const auto revision = d.m.revision();
  auto r = d.apply(command_of({{}, {put_of("other", "x"), delete_range_operation{"k", "l"}}, {}}));
  EXPECT_EQ(r.code, outcome::range_too_large);
  EXPECT_TRUE(r.results.empty());
  EXPECT_EQ(r.revision, revision);
  EXPECT_EQ(d.m.keys(), limits::deleted_range_keys_max + 1);
  // Two ranges count together.
  EXPECT_EQ(
      d.apply(
           command_of({{}, {delete_range_operation{"", "k0050000"}, delete_range_operation{"k005", ""}}, {}}))
          .code,
      outcome::range_too_large);
  d.apply(deleting("k0000000"));
  EXPECT_EQ(deleted_by(d.apply(clearing("k", "l"))), limits::deleted_range_keys_max);
}

TEST(state_delete_range, refuses_long_keys_beyond_their_limit) {
  driver d;
  constexpr std::size_t size = 64 * 1024;
  constexpr auto count = limits::deleted_range_bytes_max / size;
  fill(d, "k", count + 1, size);
  EXPECT_EQ(d.apply(clearing("k", "l")).code, outcome::range_too_large);
  EXPECT_EQ(d.m.keys(), count + 1);
  d.apply(deleting(keys(d).front()));
  EXPECT_EQ(deleted_by(d.apply(clearing("k", "l"))), count);
}

TEST(state_delete_range, refuses_more_ranges_than_the_limit) {
  driver d;
  transaction t;
  t.success.assign(limits::range_deletions_max, delete_range_operation{"a", "b"});
  EXPECT_EQ(d.apply(command_of(t)).code, outcome::applied);
  t.success.push_back(delete_range_operation{"a", "b"});
  EXPECT_EQ(d.apply(command_of(t)).code, outcome::range_too_large);
  std::swap(t.success, t.failure);
  EXPECT_EQ(d.apply(command_of(t)).code, outcome::applied) << "only the branch that runs counts";
}

TEST(state_delete_range, gives_a_retry_the_same_answer) {
  driver d;
  d.apply({{}, {}, open_session{}});
  std::uint64_t sequence = 0;
  for (bool in_session : {true, false}) {
    fill(d, "k", 1'000, 8);
    auto c = clearing("k", "l");
    if (in_session)
      c.session = session_stamp{session_id{1}, sequence_t{++sequence}, sequence_t{sequence}};
    else
      c.idempotency = idempotency_stamp{"key", 1, 2};
    EXPECT_EQ(deleted_by(d.apply(c)), 1'000u);
    d.apply(putting("k/new", "v"));
    auto again = d.apply(c);
    EXPECT_TRUE(again.replayed);
    EXPECT_EQ(deleted_by(again), 1'000u);
    EXPECT_EQ(keys(d), names{"k/new"});
    driver copy{*copy_of(d.m)};
    EXPECT_EQ(deleted_by(copy.apply(c)), 1'000u) << "a snapshot has the answer as well";
    EXPECT_EQ(keys(copy), names{"k/new"});
    d.apply(deleting("k/new"));
  }
}

TEST(state_delete_range, a_refusal_is_remembered_too) {
  driver d;
  fill(d, "k", limits::deleted_range_keys_max + 1, 8);
  auto c = clearing("k", "l");
  c.idempotency = idempotency_stamp{"key", 1, 2};
  EXPECT_EQ(d.apply(c).code, outcome::range_too_large);
  d.apply(deleting("k0000000"));
  EXPECT_EQ(d.apply(c).code, outcome::range_too_large);
  EXPECT_EQ(d.m.keys(), limits::deleted_range_keys_max);
}

TEST(state_delete_range, tells_the_indexes_and_forgets_vectors) {
  driver d;
  d.apply(setting(embedding_provider::builtin, "m@1", 2));
  for (const char* key : {"a", "b/1", "b/2"})
    d.apply(putting(key, "v"));
  d.put_embedding(embedded_as("b/1", 2, 1));
  EXPECT_EQ(d.waiting(), (names{"a", "b/2"}));
  const auto before = d.m.applied();
  d.apply(command_of({{}, {put_of("b/new", "v"), delete_range_operation{"b/", "b0"}}, {}}));
  auto batch = d.m.changes_after({before}, SIZE_MAX);
  names changed;
  for (auto& item : batch.items) {
    changed.push_back(item.key);
    EXPECT_FALSE(item.exists) << item.key;
  }
  std::sort(changed.begin(), changed.end());
  EXPECT_EQ(changed, (names{"b/1", "b/2", "b/new"}));
  EXPECT_EQ(batch.revision, d.m.revision());
  EXPECT_EQ(d.waiting(), names{"a"});
  d.apply(compacting(d.m.revision().value));
  while (d.m.compact_some(100)) {
  }
  EXPECT_EQ(d.m.logical_bytes(), 64u + 2) << "neither values nor vectors of the range are left";
}

TEST(state_delete_range, the_largest_one_is_complete_in_the_feed) {
  driver d;
  constexpr auto size = limits::deleted_range_bytes_max / limits::deleted_range_keys_max;
  fill(d, "k", limits::deleted_range_keys_max, size);
  const auto before = d.m.applied();
  EXPECT_EQ(deleted_by(d.apply(clearing("k", "l"))), limits::deleted_range_keys_max);
  auto batch = d.m.changes_after({before}, SIZE_MAX);
  EXPECT_FALSE(batch.behind);
  EXPECT_EQ(batch.items.size(), limits::deleted_range_keys_max);
}

} // namespace
} // namespace troupe::storage::testing::state_delete_range_tests
