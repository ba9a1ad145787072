// The texts of places and boosts, and the feature level of searches that have them.

#include "command/check_search.hpp"
#include "command/codec.hpp"
#include "command/ranking_options.hpp"

#include <gtest/gtest.h>

namespace troupe::search_options_tests {
namespace {

TEST(search_options, places_are_read_from_text) {
  EXPECT_EQ(read_near("48.1, -11.5").value(), (geo_near{"", 48.1, -11.5}));
  EXPECT_EQ(read_near("geo:at:-1,2,1.5 KM").value(), (geo_near{"geo:at", -1, 2, 1'500}));
  EXPECT_EQ(read_near("0,0,1e3").value().radius, 1'000);
  EXPECT_EQ(read_box("at:1,170,2,-170").value(), (geo_box{"at", 1, 170, 2, -170}));
  for (const auto* text : {"", "1", "1,", "1,2,", "1 2", "1,2,5 miles", "1,2,3,4", "nan,2", "1,2,km"})
    EXPECT_FALSE(read_near(text)) << text;
  for (const auto* text : {"1,2,3", "1,2,3,4,5", "1,2,3,4,"})
    EXPECT_FALSE(read_box(text)) << text;
  EXPECT_NE(problem_of(geo_near{"", 91, 0}), "");
  EXPECT_NE(problem_of(geo_near{"", 0, 0, -1}), "");
  EXPECT_NE(problem_of(geo_box{"", 2, 0, 1, 0}), "");
}

TEST(search_options, a_boost_is_a_field_or_a_condition) {
  const auto read = [](std::string_view text) {
    const auto boost = read_boost(text);
    return boost ? boost->field + "|" + boost->condition + "|" + std::to_string(boost->weight) : "refused";
  };
  EXPECT_EQ(read("shop.rating"), "shop.rating||2.000000");
  EXPECT_EQ(read(R"("unit price"^0.5)"), "unit price||0.500000");
  EXPECT_EQ(read("price<20 ^ 3"), "|price<20|3.000000");
  EXPECT_EQ(read(R"(name="a^5")"), R"(|name="a^5"|2.000000)");
  EXPECT_EQ(read("-has:price^0.1"), "|-has:price|0.100000");
  for (const auto* text : {"", "^2", "a^", "a^0", "a^-1", "a^1001", "a^nan", "a^2x"})
    EXPECT_EQ(read(text), "refused") << text;
}

TEST(search_options, each_option_round_trips_at_the_feature_level_of_places) {
  std::vector<search_request> searches(8);
  searches[0].near = geo_near{"at", 1, 2, 3};
  searches[1].box = geo_box{"at", 1, 2, 3, 4};
  searches[2].boosts = {"a^2"};
  searches[3].collation = "en";
  searches[4].facets = {{"a", 1, "b"}};
  searches[5].auto_similarity = true;
  searches[6].fill_before_filter = true;
  searches[7].further = {searches[0]};
  for (const auto& search : searches) {
    const std::vector<request> batch{{1, 1'000, search}};
    EXPECT_EQ(decode_requests(encode_requests(batch, levels::places)).value(), batch);
  }
  search_result found;
  found.hits.push_back({"k", {}, media_type::text, {}, 1, {}, search_explanation{}, 2.5, true});
  found.hits.back().explanation->boosts = {{"a^2", 2}};
  found.facet_stats = {{"n", 1, 2, "1", "2"}};
  const std::vector<answer> answers{{1, found}};
  EXPECT_EQ(decode_answers(encode_answers(answers)).value(), answers);
}

} // namespace
} // namespace troupe::search_options_tests
