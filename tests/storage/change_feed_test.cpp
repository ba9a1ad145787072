// The changes that search indexes pull from the key space.

#include "command/limits.hpp"
#include "storage/state/change_feed.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::change_feed_tests {
namespace {

using names = std::vector<std::string>;

names keys_of(const change_batch& b) {
  names keys;
  for (auto& item : b.items)
    keys.push_back(item.key);
  return keys;
}

TEST(changes, give_each_key_once_as_it_is_now) {
  driver d;
  d.apply(putting("a", "1"));
  d.apply(putting("b", "1"));
  d.apply(putting("a", "2"));
  d.apply(deleting("b"));
  d.apply(command_of(
      {{}, {put_of("x", "1"), put_of("y", "1"), put_of("x", "2"), delete_operation{"absent"}}, {}}));
  auto all = d.m.changes_after({index_t{0}}, SIZE_MAX);
  EXPECT_FALSE(all.behind);
  EXPECT_TRUE(all.complete);
  EXPECT_EQ(all.upto.value, 5u);
  EXPECT_EQ(all.revision.value, 5u);
  ASSERT_EQ(keys_of(all), (names{"a", "b", "x", "y"}));
  EXPECT_EQ(all.items[0].value.view(), "2");
  EXPECT_EQ(all.items[0].mod_revision.value, 3u);
  EXPECT_FALSE(all.items[1].exists);
  EXPECT_EQ(all.items[2].value.view(), "2");
  EXPECT_EQ(keys_of(d.m.changes_after({index_t{3}}, SIZE_MAX)), (names{"b", "x", "y"}));
  auto none = d.m.changes_after({index_t{5}}, SIZE_MAX);
  EXPECT_TRUE(none.complete && none.items.empty());
  EXPECT_EQ(none.upto.value, 5u);
  EXPECT_EQ(none.revision.value, 5u);
  auto position = d.m.changes_after({index_t{1}}, 0);
  EXPECT_TRUE(position.complete && position.items.empty());
  EXPECT_EQ(position.upto.value, 5u);
}

TEST(changes, of_a_large_entry_come_in_parts_and_its_index_is_reached_with_the_last) {
  driver d;
  d.apply(putting("a", "1"));
  d.apply(command_of({{}, {put_of("x", "1"), put_of("y", "1"), put_of("z", "1")}, {}}));
  d.m.apply(d.next(entry_kind::noop, {}));
  d.apply(putting("b", "1"));
  d.apply({{}, {}, open_session{}});
  auto b = d.m.changes_after({}, 2);
  EXPECT_EQ(keys_of(b), (names{"a", "x"}));
  EXPECT_EQ(b.upto.value, 1u);
  EXPECT_FALSE(b.complete);
  b = d.m.changes_after({b.upto, b.changes_after_upto}, 1);
  EXPECT_EQ(keys_of(b), names{"y"});
  EXPECT_EQ(b.upto.value, 1u);
  b = d.m.changes_after({b.upto, b.changes_after_upto}, 1);
  EXPECT_EQ(keys_of(b), names{"z"});
  EXPECT_EQ(b.upto.value, 3u);
  b = d.m.changes_after({b.upto, b.changes_after_upto}, 1);
  EXPECT_EQ(keys_of(b), names{"b"});
  // The batch is complete although the last entries changed no key.
  EXPECT_EQ(b.upto.value, 5u);
  EXPECT_EQ(b.revision.value, 3u);
  EXPECT_TRUE(b.complete);
}

TEST(changes, limit_the_work_per_batch) {
  driver d;
  for (int i = 0; i < 1'000; ++i)
    d.apply(putting("a", "1"));
  auto b = d.m.changes_after({}, 100);
  EXPECT_EQ(b.items.size(), 1u);
  EXPECT_FALSE(b.complete);
  EXPECT_EQ(b.upto.value, 100u);
}

TEST(changes, are_empty_for_an_index_above_the_applied_one) {
  driver d;
  d.apply(putting("a", "1"));
  auto b = d.m.changes_after({index_t{7}}, SIZE_MAX);
  EXPECT_FALSE(b.behind || b.complete);
  EXPECT_TRUE(b.items.empty());
  EXPECT_EQ(b.upto.value, 7u);
}

TEST(changes, contain_embeddings_and_the_model) {
  driver d;
  d.apply(putting("a", "1"));
  d.apply(putting("b", "1"));
  d.apply(setting(embedding_provider::builtin, "m@1", 2));
  auto b = d.m.changes_after({index_t{2}}, SIZE_MAX);
  EXPECT_TRUE(b.complete && b.items.empty());
  EXPECT_EQ(b.embedding,
            (embedding_state{model_id{3}, {embedding_provider::builtin, "m@1", 2, vector_metric::cosine}}));
  EXPECT_EQ(b.pending, 2u);
  EXPECT_EQ(b.vector_revision.value, 0u);
  d.put_embedding(embedded_as("a", 1, 1));
  b = d.m.changes_after({index_t{3}}, SIZE_MAX);
  ASSERT_EQ(keys_of(b), names{"a"});
  EXPECT_EQ(b.revision.value, 2u);
  EXPECT_EQ(b.items[0].embedding,
            (stored_embedding{revision_t{1}, embedding_outcome::embedded, vectors_of(1)}));
  EXPECT_EQ(b.pending, 1u);
  EXPECT_EQ(b.vector_revision.value, 1u);
  // A refused embedding is no change. An accepted one is, even if the same embedding was stored before.
  d.put_embedding(embedded_as("b", 1, 1));
  EXPECT_TRUE(d.m.changes_after({index_t{4}}, SIZE_MAX).items.empty());
  d.put_embedding(embedded_as("a", 1, 2));
  EXPECT_EQ(keys_of(d.m.changes_after({index_t{5}}, SIZE_MAX)), names{"a"});
}

TEST(changes, begin_at_the_index_of_a_loaded_state) {
  driver d;
  d.apply(putting("a", "1"));
  d.apply(putting("a", "2"));
  driver copy{*copy_of(d.m)};
  EXPECT_TRUE(copy.m.changes_after({index_t{1}}, SIZE_MAX).behind);
  EXPECT_TRUE(copy.m.changes_after({index_t{1}}, SIZE_MAX).items.empty());
  EXPECT_TRUE(copy.m.changes_after({index_t{2}}, SIZE_MAX).complete);
  copy.apply(putting("b", "1"));
  EXPECT_EQ(keys_of(copy.m.changes_after({index_t{2}}, SIZE_MAX)), names{"b"});
}

TEST(changes, of_collections_without_an_index_neither_reach_a_settled_index_nor_put_it_behind) {
  driver d;
  d.apply({{}, {}, raise_feature_level{feature_level_newest}});
  d.apply({{}, {}, collection_change{"cache", collection_settings{.prefix = "c/", .index = false}}});
  const auto settled = d.m.collections().version();
  transaction bulk;
  for (int key = 0; key < 250; ++key)
    bulk.success.emplace_back(put_of("c/" + std::to_string(key) + std::string(4'000, 'k'), ""));
  for (std::size_t bytes = 0; bytes <= change_feed::bytes_max; bytes += 1'000'000)
    d.apply(command_of(bulk));
  d.apply(putting("a", "1"));
  EXPECT_TRUE(d.m.changes_after({settled}, 10).behind);
  const auto batch = d.m.changes_after({settled}, 10, settled);
  EXPECT_TRUE(batch.complete && !batch.behind);
  EXPECT_EQ(keys_of(batch), names{"a"});
  d.apply({{}, {}, collection_change{"cache", collection_settings{.prefix = "c/"}}});
  EXPECT_TRUE(d.m.changes_after({settled}, 10, settled).behind);
}

TEST(change_feed, forgets_the_oldest_when_it_has_too_many) {
  change_feed feed;
  constexpr auto entries = change_feed::records_max / 2;
  // Each entry changes two keys. The first change of the last entry pushes the very first change out.
  for (std::uint64_t i = 1; i <= entries; ++i)
    for (auto key : {"a", "b"})
      feed.add(index_t{i}, revision_t{i}, key);
  EXPECT_EQ(feed.floor().value, 0u);
  feed.add(index_t{entries + 1}, revision_t{1}, "c");
  EXPECT_EQ(feed.floor().value, 1u);
  EXPECT_EQ(feed.first_after(feed.floor())->index.value, 2u);
  EXPECT_EQ(feed.first_after(index_t{entries})->key.view(), "c");
  EXPECT_EQ(feed.first_after(index_t{entries + 1}), feed.end());
}

TEST(change_feed, keeps_more_for_a_large_key_space) {
  change_feed feed;
  constexpr auto kept = 2 * change_feed::records_max;
  for (std::uint64_t i = 1; i <= kept + 1; ++i)
    feed.add(index_t{i}, revision_t{i}, "k", 2 * change_feed::keys_within_bounds);
  EXPECT_EQ(feed.floor().value, 1u);
  feed.add(index_t{kept + 2}, revision_t{kept + 2}, "k", 1);
  EXPECT_EQ(feed.floor().value, kept + 2 - change_feed::records_max);
}

TEST(change_feed, forgets_the_oldest_when_keys_are_long) {
  change_feed feed{index_t{10}};
  EXPECT_EQ(feed.floor().value, 10u);
  const std::string key(limits::key_bytes_max, 'k');
  for (std::uint64_t i = 11; i < 2'000; ++i) {
    feed.add(index_t{i}, revision_t{i}, key);
    ASSERT_LE(feed.bytes(), change_feed::bytes_max);
  }
  EXPECT_GT(feed.floor().value, 1'000u);
  EXPECT_GT(feed.bytes(), change_feed::bytes_max / 2);
  EXPECT_EQ(feed.first_after(feed.floor())->index, feed.floor() + 1);
}

} // namespace
} // namespace troupe::storage::testing::change_feed_tests
