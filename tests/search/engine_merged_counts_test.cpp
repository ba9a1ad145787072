// A search over several collections adds up their counts, and warns where such a sum may be inexact.

#include "catalog_support.hpp"
#include "search/engine/merged_counts.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_merged_counts_tests {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

TEST(merged_sums, distinct_gets_a_warning_if_several_collections_may_have_members_of_a_group) {
  store s;
  s.change("a", {{"a/"}});
  s.change("b", {{"b/"}});
  s.put("a/1", R"({"model":"x","size":1})");
  s.put("b/1", R"({"size":1})");
  auto asked = text_ask_of("*");
  asked.distinct = "model";
  EXPECT_THAT(search_in(s.index, asked).warnings, IsEmpty());

  s.put("b/2", R"({"model":"x","size":2})");
  EXPECT_THAT(search_in(s.index, asked).warnings, ElementsAre(StartsWith("distinct: the counts may be")));
  asked.filter = "size=2";
  EXPECT_THAT(search_in(s.index, asked).warnings, IsEmpty());
}

TEST(merged_sums, a_facet_gets_a_warning_if_a_collection_has_more_values_than_it_contributes) {
  store s;
  s.change("a", {{"a/"}});
  std::string numbers = "0";
  for (std::uint32_t n = 1; n <= merged_facet_values; ++n)
    numbers += "," + std::to_string(n);
  s.put("a/1", R"({"few":1,"many":[)" + numbers + "]}");
  s.put("b/1", R"({"few":1})");
  auto asked = text_ask_of("*");
  asked.facets = {{"few"}, {"many"}};
  EXPECT_THAT(search_in(s.index, asked).warnings, IsEmpty());

  s.put("b/2", R"({"many":10000})");
  EXPECT_THAT(search_in(s.index, asked).warnings,
              ElementsAre(StartsWith(R"(facets: the counts of "many" may be)")));
}

TEST(merged_sums, strings_that_are_too_long_to_compare_get_a_warning_even_if_only_one_collection_has_them) {
  store s;
  s.change("a", {{"a/"}});
  s.put("a/1", R"({"title":")" + std::string(keyword_bytes_max, 'x') + R"("})");
  s.put("b/1", R"({"size":1})");
  auto asked = text_ask_of("*");
  asked.sort = "title";
  asked.then_by = {{"title", true}}; // A field that is named twice gets one warning.
  asked.facets = {{"title"}};
  asked.distinct = "title";
  EXPECT_THAT(search_in(s.index, asked).warnings, IsEmpty());

  s.put("a/2", R"({"title":")" + std::string(keyword_bytes_max + 1, 'x') + R"("})");
  EXPECT_THAT(search_in(s.index, asked).warnings,
              ElementsAre(R"(sort: strings of more than 256 bytes in "title" are not compared)",
                          R"(facets: strings of more than 256 bytes in "title" are not counted)",
                          R"(distinct: strings of more than 256 bytes in "title" are not compared)"));
}

} // namespace
} // namespace troupe::search::engine_merged_counts_tests
