// A search over several collections counts and groups as if one engine had all their values.

#include "catalog_support.hpp"

#include <gmock/gmock.h>

#include <random>

namespace troupe::search::engine_merged_counts_tests {
namespace {

/// Returns each hit with the size and the keys of its group.
std::vector<std::string> groups_in(const search_result& found) {
  std::vector<std::string> out;
  for (const auto& hit : found.hits) {
    out.push_back(hit.key + " " + std::to_string(hit.group_count));
    for (const auto& other : hit.group_hits)
      out.back() += " " + other.key;
  }
  return out;
}

TEST(merged_counts, facets_groups_and_totals_are_those_of_one_engine) {
  const auto long_string = [](char last) { return '"' + std::string(300, 'x') + last + '"'; };
  const std::vector<std::string> elements{"1",
                                          "2",
                                          "2.5",
                                          "true",
                                          R"("1")",
                                          R"("a")",
                                          R"("y")",
                                          "null",
                                          long_string('1'),
                                          long_string('2'),
                                          R"("true")",
                                          "9007199254740993"};
  std::mt19937 random{1};
  const auto any = [&] { return elements[random() % elements.size()]; };
  store one;
  store several;
  several.change("a", {{"a/"}});
  several.change("b", {{"b/"}});
  for (int i = 0; i < 120; ++i) {
    const auto key = std::string(1, static_cast<char>('a' + i % 3)) + "/" + std::to_string(i);
    const auto value = R"({"g":)" + any() + R"(,"v":[)" + any() + "," + any() + R"(],"s":"s)" +
                       std::to_string(random() % 50) + R"(","n":)" + std::to_string(random() % 40) + "}";
    one.put(key, value);
    several.put(key, value);
  }
  for (const auto* distinct : {"", "g", "v", "s", "n"}) {
    auto asked = text_ask_of("*");
    asked.distinct = distinct;
    if (!asked.distinct.empty()) asked.group_size = 3;
    asked.sort = "v";
    asked.facets = {{"g", 20}, {"v", 5}, {"s", 7}, {"n", 7}};
    const auto expected = search_in(one.index, asked);
    const auto found = search_in(several.index, asked);
    EXPECT_EQ(found.total, expected.total) << distinct;
    EXPECT_EQ(found.facets, expected.facets) << distinct;
    EXPECT_EQ(found.facet_stats, expected.facet_stats) << distinct;
    EXPECT_EQ(groups_in(found), groups_in(expected)) << distinct;
    EXPECT_THAT(found.warnings, testing::IsEmpty());
  }
}

TEST(merged_counts, a_value_that_is_rare_in_each_collection_may_be_the_most_frequent_of_all) {
  store s;
  s.change("a", {{"a/"}});
  std::string numbers = "0";
  for (int n = 1; n <= 20'000; ++n)
    numbers += "," + std::to_string(n);
  s.put("a/1", R"({"v":[)" + numbers + "]}");
  s.put("b/1", R"({"v":20000})");
  auto asked = text_ask_of("*");
  asked.facets = {{"v", 1}};
  EXPECT_THAT(search_in(s.index, asked).facets.at(0).values,
              testing::ElementsAre(facet_value{"20000", 2, facet_value::type::number}));
}

} // namespace
} // namespace troupe::search::engine_merged_counts_tests
