// The changes that wait to be indexed: which searches they hold up, and what happens when they are too many.

#include "actors/search/index_backlog.hpp"

#include <gtest/gtest.h>

namespace troupe::test::index_backlog_tests {
namespace {

using names = std::vector<std::string>;

collection_table collections_at(const names& prefixes) {
  collection_table table;
  std::uint64_t entry = 0;
  names embed_anew;
  for (const auto& prefix : prefixes)
    table.apply({prefix.substr(0, 1), {{.prefix = prefix}}}, index_t{++entry}, embed_anew);
  return table;
}

class index_backlog_test : public testing::Test {
protected:
  /// Adds a transaction to the backlog that puts these keys, with values of 1,000 bytes.
  void fetch(const names& keys) {
    ++last;
    std::vector<storage::key_change> changes;
    for (const auto& key : keys)
      changes.push_back({key, true, blob{std::string(1'000, 'v')}, media_type::text, revision_t{last}, {}});
    backlog.add(std::move(changes));
    backlog.close({true, index_t{last}, revision_t{last}, revision_t{last}});
  }
  void fetch_many(const std::string& prefix, std::size_t count) {
    names keys;
    for (std::size_t i = 0; i < count; ++i)
      keys.push_back(prefix + std::to_string(100 + i));
    fetch(keys);
  }
  std::size_t index(const std::string& queue, std::size_t bytes = SIZE_MAX) {
    return backlog.take(queue, bytes).changes.size();
  }
  std::uint64_t reached(const names& prefixes) const {
    return backlog.progress_of(key_ranges{prefixes}).applied.value;
  }
  bool is_whole(const names& prefixes) { return backlog.is_whole(key_ranges{prefixes}, meeting); }

  index_backlog backlog{{.congested_bytes = 10'000, .bytes_max = 100'000}, "", collections_at({"a/", "b/"})};
  index_backlog::meeting meeting;
  std::uint64_t last = 0;
};

TEST_F(index_backlog_test, changes_that_were_never_seen_are_not_counted_until_all_keys_are_compared) {
  fetch({"a/1"});
  backlog.lose_all();
  fetch({"b/1"});
  while (const auto lost = backlog.next_lost()) {
    EXPECT_EQ(backlog.counted_upto().value, 1U);
    backlog.add_compared(*lost, {}, {});
  }
  EXPECT_EQ(backlog.counted_upto().value, 2U);
}

TEST_F(index_backlog_test, a_search_waits_only_for_the_changes_of_the_keys_that_it_reads) {
  fetch({"a/1"});
  fetch({"b/1"});
  EXPECT_EQ(reached({"a/"}), 0U);
  EXPECT_EQ(reached({"b/"}), 1U);
  EXPECT_EQ(reached({"a/2", "outside"}), 2U);
  index("b/");
  EXPECT_EQ(reached({"b/"}), 2U);
  EXPECT_EQ(reached({""}), 0U);
}

TEST_F(index_backlog_test, no_search_sees_half_of_a_transaction) {
  fetch({"a/1", "a/2", "b/1"});
  EXPECT_TRUE(is_whole({""})) << "a stale search sees none of it";
  EXPECT_EQ(index("a/", 1), 1U);
  EXPECT_FALSE(is_whole({"a/"}));
  EXPECT_TRUE(is_whole({"b/"}));
  index("a/");
  EXPECT_TRUE(is_whole({"a/"}));
  EXPECT_FALSE(is_whole({"a/", "b/"}));
  index("b/");
  EXPECT_TRUE(is_whole({"a/", "b/"}));
}

TEST_F(index_backlog_test, a_search_that_waits_for_one_bulk_write_pauses_no_other_collection) {
  fetch_many("a/", 50);
  index("a/", 1);
  for (int writes = 0; writes < 2; ++writes) {
    ASSERT_FALSE(is_whole({""}));
    fetch({"b/1"});
    EXPECT_EQ(index("b/"), 1U);
  }
  index("a/");
  EXPECT_TRUE(is_whole({""}));
}

TEST_F(index_backlog_test, further_bulks_do_not_starve_a_search_of_several_collections) {
  fetch_many("a/", 20);
  fetch({"b/1"});
  index("b/");
  index("a/", 1);
  ASSERT_FALSE(is_whole({""}));
  fetch_many("a/", 20);
  ASSERT_FALSE(is_whole({""}));
  fetch_many("a/", 20);
  fetch({"b/1"});
  EXPECT_EQ(index("b/"), 0U);
  EXPECT_EQ(index("a/") + index("a/") + index("a/"), 39U);
  EXPECT_TRUE(is_whole({""}));
}

TEST_F(index_backlog_test, steady_writes_do_not_starve_a_search_of_several_collections) {
  for (int round = 0; round < 2; ++round) {
    index("b/");
    fetch({"a/1", "b/1"});
    index("a/");
    ASSERT_FALSE(is_whole({""}));
  }
  fetch({"a/1", "b/1"});
  EXPECT_EQ(index("a/"), 0U) << "it waits where the other queue will meet it";
  index("b/");
  EXPECT_TRUE(is_whole({""}));
  meeting.reset();
  EXPECT_EQ(backlog.ready_queues(), (names{"a/", "b/"}));
}

TEST_F(index_backlog_test, a_search_does_not_pause_the_queue_whose_comparison_it_waits_for) {
  fetch_many("a/", 200);
  fetch({"b/1"});
  index("b/");
  backlog.add_compared(backlog.next_lost().value(), {{"a/100", false, {}, {}, {}, {}}}, {});
  ASSERT_FALSE(is_whole({""}));
  fetch({});
  EXPECT_EQ(index("a/"), 1U);
}

TEST_F(index_backlog_test, a_key_that_is_written_again_and_again_is_indexed_once) {
  for (int i = 0; i < 500; ++i)
    fetch({"a/1"});
  EXPECT_EQ(index("a/"), 1U);
  EXPECT_TRUE(backlog.empty());
}

TEST_F(index_backlog_test, only_the_collection_with_many_changes_is_congested) {
  fetch_many("a/", 20);
  fetch({"b/1"});
  EXPECT_EQ(backlog.congested(), names{"a/"});
  index("a/", 15'000);
  EXPECT_EQ(backlog.congested(), names{});
}

TEST_F(index_backlog_test, an_overflow_requires_comparing_only_the_keys_of_its_own_collection) {
  fetch({"b/1"});
  fetch_many("a/", 200);
  EXPECT_EQ(backlog.bytes_in("a/"), 0U);
  EXPECT_EQ(index("b/"), 1U);
  EXPECT_EQ(reached({"b/"}), 2U);
  EXPECT_EQ(reached({"a/"}), 1U);
  const auto lost = backlog.next_lost().value();
  EXPECT_EQ(lost.start, "a/100");
  backlog.add_compared(lost, {{"a/100", false, {}, {}, {}, {}}}, std::make_shared<const bool>());
  fetch({});
  EXPECT_EQ(reached({"a/"}), 1U) << "what was compared is not indexed yet";
  index("a/");
  EXPECT_EQ(reached({""}), 3U);
}

TEST_F(index_backlog_test, an_overflow_outside_collections_spares_their_queues_and_is_freed_in_steps) {
  fetch({"1", "a", "a0", "c"});
  fetch({"a/1"});
  backlog.take("", 1); // A group that has begun is joined with no other.
  fetch_many("a9", 200);
  EXPECT_EQ(backlog.bytes_in(""), 0U);
  EXPECT_EQ(index("a/"), 1U);
  EXPECT_EQ(reached({"1", "a/", "b/"}), 3U);
  EXPECT_EQ(reached({"a9299"}), 0U);
  names lost;
  while (const auto next = backlog.next_lost()) {
    lost.insert(lost.end(), {next->start, next->end.substr(0, next->end.size() - 1)});
    backlog.add_compared(*next, {}, {});
  }
  EXPECT_EQ(lost, (names{"a", "a", "a0", "a9299", "c", "c"}));
  EXPECT_TRUE(backlog.free_some());
  EXPECT_FALSE(backlog.free_some());
}

TEST_F(index_backlog_test, an_overflow_that_covers_the_synonyms_key_drops_its_queued_change) {
  backlog = index_backlog{{.bytes_max = 100'000}, "a/150s", collections_at({"a/"})};
  fetch({"a/150s", "outside"});
  fetch_many("a/", 200);
  EXPECT_EQ(index(""), 1U) << "a deletion of the synonyms would be ignored, and this change would outlast it";
  EXPECT_EQ(reached({"a/150s"}), 0U);
}

} // namespace
} // namespace troupe::test::index_backlog_tests
