#include "storage/state/listings.hpp"

#include "storage/state/key_space.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>

namespace troupe::storage::listings_tests {
namespace {

/// Maps each directory to its number of keys, and each key to 0.
using entries = std::map<std::string, std::uint64_t>;

directory_query under(const std::string& prefix, std::string delimiter = "/") {
  return {prefix, prefix_end(prefix), static_cast<std::uint32_t>(prefix.size()), std::move(delimiter)};
}

entries all_pages(const key_space& keys, directory_query q, std::size_t work = directory_page_work) {
  entries found;
  for (;;) {
    const auto page = list_directories(keys, q, work);
    EXPECT_LE(page.items.size() + page.directories.size(), q.limit);
    for (const auto& item : page.items)
      EXPECT_TRUE(found.emplace(item.key, 0).second) << item.key;
    for (const auto& directory : page.directories)
      EXPECT_TRUE(found.emplace(directory.prefix, directory.keys).second) << directory.prefix;
    if (!page.more) return found;
    EXPECT_GT(page.next_start, q.start);
    q.start = page.next_start;
  }
}

void write(key_space& keys, const std::string& key, const std::string& value = "v") {
  keys.put(key, blob{value}, media_type::text);
  keys.commit();
}

void remove(key_space& keys, const std::string& key) {
  keys.erase(key);
  keys.commit();
}

TEST(listings, groups_keys_by_the_first_delimiter_behind_the_prefix) {
  key_space keys;
  for (const auto* key : {"/root", "a", "a/", "a//x", "a/1", "a/b/1", "a/b/2", "a0", "gone/1"})
    write(keys, key);
  remove(keys, "gone/1");
  EXPECT_EQ(all_pages(keys, under("")), (entries{{"/", 1}, {"a", 0}, {"a/", 5}, {"a0", 0}}));
  EXPECT_EQ(all_pages(keys, under("a/")), (entries{{"a/", 0}, {"a//", 1}, {"a/1", 0}, {"a/b/", 2}}));
  auto bounded = under("a/");
  bounded.start = "a/1";
  bounded.end = "a/b/2";
  EXPECT_EQ(all_pages(keys, bounded), (entries{{"a/1", 0}, {"a/b/", 1}}));
}

TEST(listings, pages_of_any_size_add_up_to_a_scan) {
  std::mt19937_64 random{test_seed()};
  const auto text = [&](std::size_t length) {
    std::string out;
    while (out.size() < length)
      out += "ab/\xff"[random() % 4];
    return out;
  };
  key_space keys;
  std::set<std::string> existing;
  for (int i = 0; i < 20'000; ++i) {
    const auto key = text(1 + random() % 8);
    if (existing.erase(key) != 0) {
      remove(keys, key);
    } else {
      existing.insert(key);
      write(keys, key);
    }
  }
  for (int round = 0; round < 100; ++round) {
    const auto prefix = text(random() % 3);
    auto q = under(prefix, text(1 + random() % 2));
    q.limit = static_cast<std::uint32_t>(1 + random() % 50);
    entries expected;
    for (const auto& key : existing) {
      if (!key.starts_with(prefix)) continue;
      const auto at = key.find(q.delimiter, prefix.size());
      if (at == std::string::npos)
        expected[key] = 0;
      else
        ++expected[key.substr(0, at + q.delimiter.size())];
    }
    ASSERT_EQ(all_pages(keys, q, random() % 500), expected) << prefix << " " << q.delimiter;
  }
}

TEST(listings, a_page_ends_when_its_work_is_spent) {
  key_space keys;
  for (int i = 0; i < 1'000; ++i)
    write(keys, std::to_string(i % 10) + "/" + std::to_string(i));
  const auto page = list_directories(keys, under(""), 250);
  EXPECT_EQ(page.directories.size(), 3U);
  EXPECT_TRUE(page.next_start.starts_with("3/"));
}

std::vector<std::string> values_in(const query_result& page) {
  std::vector<std::string> values;
  values.reserve(page.items.size());
  for (const auto& item : page.items)
    values.emplace_back(item.value.view());
  return values;
}

TEST(listings, versions_reach_back_to_the_compacted_revision) {
  using texts = std::vector<std::string>;
  key_space keys;
  write(keys, "k", "one");
  write(keys, "k", "two");
  write(keys, "other");
  remove(keys, "k");
  write(keys, "k", "three");
  const versions_query all{"k", {}};
  EXPECT_EQ(values_in(list_versions(keys, all)), (texts{"three", "two", "one"}));
  EXPECT_EQ(list_versions(keys, all).deletions, (std::vector{key_deletion{revision_t{4}, false}}));

  const auto first = list_versions(keys, {"k", {}, 2});
  EXPECT_EQ(values_in(first), texts{"three"});
  EXPECT_TRUE(first.more);
  const auto second = list_versions(keys, {"k", revision_t{4}, 2});
  EXPECT_EQ(values_in(second), (texts{"two", "one"}));
  EXPECT_FALSE(second.more);

  keys.compact(revision_t{3}); // nothing is freed yet
  EXPECT_EQ(values_in(list_versions(keys, all)), (texts{"three", "two"}));
  keys.compact(revision_t{4});
  EXPECT_EQ(values_in(list_versions(keys, all)), texts{"three"});
  EXPECT_TRUE(list_versions(keys, all).deletions.empty());
}

} // namespace
} // namespace troupe::storage::listings_tests
