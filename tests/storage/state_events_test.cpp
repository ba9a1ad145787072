// Reading old changes for watchers: in bounded steps, and while the key space is written and compacted.

#include "storage/state/change_feed.hpp"
#include "storage/state/past_changes.hpp"
#include "storage/state/version_finder.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <set>

namespace troupe::storage::testing::state_events_tests {
namespace {

TEST(version_finder, reads_the_versions_of_a_counter_in_linear_time) {
  constexpr std::uint64_t count = 20'000;
  key_space keys;
  const auto write = [&] {
    keys.put("n", blob{"v"}, media_type::text);
    keys.commit();
  };
  while (keys.revision().value < count)
    write();
  version_finder finder;
  std::size_t steps = 0;
  for (revision_t at{1}; at.value <= 2 * count; ++at) {
    ASSERT_EQ(finder.written_at(keys, "n", at, steps)->mod_revision, at);
    write();
    if (at.value % 5'000 == 0) keys.compact(at);
    keys.free_some(10);
  }
  EXPECT_LT(steps, 64 * count);
}

TEST(past_changes, has_whole_revisions_in_order_whatever_is_compacted_meanwhile) {
  std::mt19937_64 random{test_seed()};
  using change = std::pair<revision_t, std::string>;
  for (int round = 0; round < 200; ++round) {
    key_space keys;
    std::set<change> written;
    const auto write = [&] {
      for (auto n = 1 + random() % 3; n > 0; --n) {
        const auto key = std::to_string(random() % 5);
        keys.put(key, blob{"v"}, media_type::text);
        written.emplace(keys.revision() + 1, key);
      }
      keys.commit();
    };
    while (keys.revision().value < 100)
      write();
    const std::size_t capacity = 10 + random() % 300;
    past_changes table{{}, keys.revision(), capacity};
    while (!table.advance(keys, 1 + random() % 9)) {
      if (random() % 10 == 0) keys.compact(keys.compacted() + random() % 30);
      keys.free_some(SIZE_MAX);
      write(); // uses the memory of freed versions
    }
    ASSERT_LE(table.records().size(), capacity);
    ASSERT_GE(table.end().value, 3u);
    ASSERT_TRUE(std::ranges::is_sorted(table.records(), {}, &past_changes::record::revision));
    std::multiset<change> found, expected;
    for (auto& r : table.records())
      if (r.revision > keys.compacted()) found.emplace(r.revision, r.key.view());
    for (auto& c : written)
      if (c.first > keys.compacted() && c.first <= table.end()) expected.insert(c);
    ASSERT_EQ(found, expected);
  }
}

/// A state whose first 100 revisions are known only from a snapshot.
driver restarted() {
  driver d;
  for (int i = 0; i < 100; ++i)
    d.apply(putting("k" + std::to_string(i % 10), "v"));
  return driver{*copy_of(d.m)};
}

TEST(past_events, one_walk_serves_watchers_that_come_back_in_any_order) {
  auto d = restarted();
  while (!d.m.prepare_events(revision_t{90}, 1)) {
  }
  for (std::uint64_t after : {50, 99, 0}) {
    ASSERT_TRUE(d.m.prepare_events(revision_t{after}, 1));
    EXPECT_EQ(d.m.events_after(revision_t{after}, SIZE_MAX).events.size(), 100 - after);
  }
}

TEST(past_events, an_abandoned_walk_is_not_taken_for_one_of_later_changes) {
  auto d = restarted();
  ASSERT_FALSE(d.m.prepare_events(revision_t{1}, 1));
  const std::string key(60'000, 'k');
  for (std::size_t i = 0; i < change_feed::bytes_max / key.size() + 10; ++i)
    d.apply(putting(key, "v")); // the first of these leave the feed
  while (!d.m.prepare_events(revision_t{102}, 100'000)) {
  }
  EXPECT_EQ(d.m.events_after(revision_t{102}, 1).events.at(0).revision.value, 103u);
}

} // namespace
} // namespace troupe::storage::testing::state_events_tests
