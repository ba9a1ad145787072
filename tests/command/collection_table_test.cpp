#include "command/collection_table.hpp"

#include <gtest/gtest.h>

namespace troupe::collection_table_tests {
namespace {

/// Returns the names of the collections that overlap these ranges, joined.
std::string names_overlapping(std::vector<key_ranges::range> ranges) {
  const auto table = collection_table::of_listing(
      {{{"B", {.prefix = "b/"}}, {"D", {.prefix = "d/"}}, {"Z", {.prefix = "\xFF"}}}});
  std::string names;
  for (const auto* one : table.overlapping(key_ranges::union_of(std::move(ranges))))
    names += one->name;
  return names;
}

TEST(collection_table, overlapping_lists_each_collection_with_some_of_the_keys_once) {
  EXPECT_EQ(names_overlapping({}), "");
  EXPECT_EQ(names_overlapping({{"", ""}}), "BDZ");
  EXPECT_EQ(names_overlapping({{"a", "b/"}, {"b0", "d/"}}), "");
  EXPECT_EQ(names_overlapping({{"b/", "b/1"}}), "B");
  EXPECT_EQ(names_overlapping({{"a", "b/1"}, {"b/2", "b/3"}, {"b/4", "d/1"}}), "BD");
  EXPECT_EQ(names_overlapping({{"\xFF\xFF", ""}}), "Z");
  EXPECT_TRUE(collection_table{}.overlapping(key_ranges{{""}}).empty());
}

} // namespace
} // namespace troupe::collection_table_tests
