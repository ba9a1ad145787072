#include "storage/state/range_count.hpp"

#include "storage/state/key_counts.hpp"
#include "storage/state/key_space.hpp"
#include "storage/state/range_scan.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <random>

namespace troupe::storage::range_count_tests {
namespace {

constexpr std::size_t partition = key_counts::partition_slots_max;

/// Short and long keys alternate in the order of their numbers.
std::string key(std::size_t number) {
  return "k" + std::to_string(1'000'000 + number) + (number % 3 == 0 ? std::string(30, 'x') : "");
}

void put(key_space& keys, std::size_t from, std::size_t to) {
  for (auto number = from; number < to; ++number)
    keys.put(key(number), blob{"v"}, media_type::text);
  keys.commit();
}

void erase(key_space& keys, std::size_t from, std::size_t to) {
  keys.erase_range(key(from), key(to), [](auto, auto&) {});
  keys.commit();
}

std::uint64_t scanned(const key_space& keys, const std::string& start, const std::string& end,
                      revision_t at) {
  range_query all;
  all.start = start;
  all.end = end;
  all.limit = all.bytes_max = UINT32_MAX;
  return keys.range(all, at).items.size();
}

std::size_t steps_of(range_count& count, const key_space& keys, std::size_t work) {
  std::size_t steps = 1;
  while (!count.advance(keys, work))
    ++steps;
  return steps;
}

std::unique_ptr<key_space> reloaded(const key_space& keys) {
  auto copy = std::make_unique<key_space>();
  EXPECT_TRUE(copy->begin_load(keys.compacted(), keys.revision()));
  for (history_position position; !position.done;)
    keys.walk(position, keys.compacted(), keys.revision(), [&](std::string_view name, const version& v) {
      EXPECT_TRUE(copy->load(name, v, v.end()));
      return true;
    });
  EXPECT_TRUE(copy->finish_load());
  return copy;
}

TEST(range_count, counts_are_exact_at_and_near_partition_boundaries) {
  key_space keys;
  EXPECT_EQ(keys.count("", ""), 0U);
  put(keys, 0, 3 * partition);
  for (std::size_t bound = 0; bound <= 3 * partition; bound += partition / 4)
    for (auto number : {bound, bound + 1}) {
      const auto below = std::min(number, 3 * partition);
      EXPECT_EQ(keys.count("", key(number)), below);
      EXPECT_EQ(keys.count(key(number), ""), 3 * partition - below);
      EXPECT_EQ(keys.count(key(number), key(number)), 0U);
    }
  EXPECT_EQ(keys.count(key(2000), key(5)), 0U);
  EXPECT_EQ(count_at(keys, key(2000), key(5), revision_t{0}), 0U);
  EXPECT_EQ(count_at(keys, "", "", revision_t{0}), 0U);
}

TEST(range_count, the_current_count_includes_uncommitted_writes) {
  key_space keys;
  put(keys, 0, 10);
  keys.put(key(10), blob{"v"}, media_type::text);
  keys.put(key(11), blob{"v"}, media_type::text);
  keys.erase(key(11));
  EXPECT_EQ(keys.count("", ""), 11U);
  EXPECT_EQ(count_at(keys, "", "", keys.revision()), 10U);
}

TEST(range_count, a_past_count_costs_the_smaller_of_the_later_changes_and_the_range) {
  key_space keys;
  put(keys, 0, 10'000);
  const auto at = keys.revision();
  put(keys, 0, 5'000); // overwrites cost nothing
  put(keys, 10'000, 10'300);
  erase(keys, 0, 200);

  range_count large{keys, "", "", at};
  EXPECT_EQ(steps_of(large, keys, 10), 50U);
  EXPECT_EQ(large.total(), 10'000U);
  range_count small{keys, key(190), key(220), at};
  EXPECT_LE(steps_of(small, keys, 10), 5U);
  EXPECT_EQ(small.total(), 30U);
}

TEST(range_count, a_count_can_pause_between_the_versions_of_one_key) {
  key_space keys;
  put(keys, 0, 1);
  const auto at = keys.revision();
  erase(keys, 0, 1);
  for (int i = 0; i < 1'000; ++i)
    put(keys, 0, 1);
  range_count count{keys, "", "", at};
  EXPECT_GE(steps_of(count, keys, 10), 100U);
  EXPECT_EQ(count.total(), 1U);
}

TEST(range_count, a_count_stays_correct_if_new_writes_evict_its_changes_from_the_log) {
  key_space keys;
  put(keys, 0, 500);
  const auto at = keys.revision();
  erase(keys, 0, 100);
  range_count count{keys, "", "", at};
  ASSERT_FALSE(count.advance(keys, 10));
  put(keys, 500, 5'000);
  ASSERT_GT(keys.counts().log().floor(), at + 1);
  steps_of(count, keys, 10);
  EXPECT_EQ(count.total(), 500U);
}

TEST(range_count, keys_used_as_a_queue_do_not_accumulate_partitions) {
  key_space keys;
  put(keys, 0, 2 * partition);
  for (std::size_t head = 0; head < 20 * partition; head += 300) {
    put(keys, head + 2 * partition, head + 2 * partition + 300);
    erase(keys, head, head + 300);
    keys.compact(keys.revision());
    keys.free_some(SIZE_MAX);
    ASSERT_EQ(keys.count("", ""), 2 * partition);
    ASSERT_LE(keys.counts().partitions(), 6U);
  }
}

/// Writes of every kind, and compaction, over enough keys that partitions split and merge.
struct random_history {
  std::mt19937_64 dice{test_seed()};
  std::unique_ptr<key_space> keys = std::make_unique<key_space>();

  std::size_t below(std::size_t bound) { return dice() % bound; }
  std::string any_key() { return key(below(5 * partition)); }

  void write() {
    for (auto operations = 1 + below(4); operations > 0; --operations) {
      const auto from = below(5 * partition);
      const auto to = from + (below(8) == 0 ? below(2 * partition) : below(20));
      const auto kind = below(8);
      const auto expiry = kind == 0 ? end_mark::at(1'000) : end_mark{};
      for (auto number = from; kind < 5 && number < to; ++number)
        keys->put(key(number), blob{"v"}, media_type::text, expiry);
      if (kind == 5) keys->erase(key(from));
      if (kind == 6) keys->erase_range(key(from), key(to), [](auto, auto&) {});
      if (kind == 7)
        keys->erase_ended(end_mark::at(1), end_mark::at(1'000), 300, SIZE_MAX, [](auto, auto&) {});
    }
    keys->commit();
  }
  revision_t any_revision() {
    const auto kept = keys->revision().value - keys->compacted().value;
    return keys->revision() - below(1 + std::min<std::uint64_t>(kept, below(2) ? 3 : kept));
  }
};

TEST(range_count, agrees_with_a_scan_through_writes_compaction_and_snapshots) {
  random_history h;
  for (int round = 0; round < rounds(150); ++round) {
    h.write();
    if (round % 40 == 39) h.keys = reloaded(*h.keys);
    auto& keys = *h.keys;
    const auto start = h.below(3) ? h.any_key() : "";
    const auto end = h.below(3) ? h.any_key() : "";
    ASSERT_EQ(keys.count("", ""), keys.keys());
    ASSERT_EQ(keys.counts().tally("", "").slots, keys.counts().keys().size());
    ASSERT_EQ(keys.count(start, end), scanned(keys, start, end, keys.revision())) << round;

    const auto at = h.any_revision();
    const auto expected = scanned(keys, start, end, at);
    range_count count{keys, start, end, at};
    while (!count.advance(keys, 1 + h.below(800))) {
      if (h.below(2)) h.write();
      if (h.below(8) == 0) keys.compact(at);
      keys.free_some(h.below(2'000));
    }
    ASSERT_EQ(count.total(), expected) << round;
  }
}

TEST(deleted_keys, scans_skip_partitions_of_deleted_keys_and_still_find_every_visible_key) {
  key_space keys;
  put(keys, 0, 12 * partition);
  erase(keys, 10, 5 * partition);
  erase(keys, 5 * partition + 1, 11 * partition);
  const auto& map = keys.counts().keys();
  const auto slot = map.lower_bound(key_probe{key(2 * partition)});
  EXPECT_GT(keys.counts().skip_deleted(slot, map.end(), keys.revision())->key.view(), key(4 * partition));
  EXPECT_LT(keys.counts().skip_deleted_back(map.begin(), slot, keys.revision())->key.view(), key(partition));

  const auto copy = reloaded(keys);
  const std::pair<std::size_t, std::size_t> ranges[]{{0, 12 * partition},
                                                     {partition, 3 * partition},
                                                     {2 * partition, 8 * partition},
                                                     {7 * partition, 11 * partition + 5}};
  for (const auto* space : {&keys, copy.get()})
    for (const auto& range : ranges)
      for (const std::uint64_t at : {1U, 2U, 3U})
        for (const bool reverse : {false, true}) {
          const auto start = key(range.first);
          const auto end = key(range.second);
          std::uint64_t found = 0;
          scan_budget budget;
          range_cursor cursor{key_span::range(start, end), revision_t{at}, reverse};
          for (bool is_over = false; !is_over;) {
            work_budget step{100 * work::of_visit};
            is_over = cursor.advance(*space, budget, step, [&](auto, const version&) { return ++found > 0; });
          }
          EXPECT_EQ(found, scanned(*space, start, end, revision_t{at})) << start << " at " << at;
        }

  const std::size_t existing = 11 + partition;
  EXPECT_EQ(keys.erase_range("", "", [](auto, auto&) {}), existing);
  std::size_t keys_left = existing;
  std::size_t bytes_left = SIZE_MAX;
  EXPECT_TRUE(keys.fits("", "", keys_left, bytes_left));
  EXPECT_EQ(keys_left, 0U) << "deletions that are not committed still count";
}

} // namespace
} // namespace troupe::storage::range_count_tests
