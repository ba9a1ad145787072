#include "command/check_search.hpp"

#include "command/codec.hpp"
#include "command/limits.hpp"
#include "command/search_archive.hpp"
#include "command/several_searches.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace troupe::check_search_tests {
namespace {

search_request asking(search_mode mode, std::string q, std::vector<float> vector = {}) {
  search_request r;
  r.mode = mode;
  r.query = std::move(q);
  r.vector = std::move(vector);
  return r;
}

/// The part at fault; empty: none.
std::string fault(const search_request& r) {
  auto wrong = check_search(r);
  if (!wrong) return {};
  EXPECT_EQ(wrong->code, search_outcome::bad_request);
  EXPECT_FALSE(wrong->part.empty() || wrong->detail.empty());
  return wrong->part;
}

template <class Change>
std::string fault_of_changed(Change change) {
  auto r = asking(search_mode::hybrid, "words");
  change(r);
  return fault(r);
}

TEST(check_search, knows_what_each_mode_needs) {
  EXPECT_EQ(fault(asking(search_mode::text, "words")), "");
  EXPECT_EQ(fault(asking(search_mode::text, "")), "q");
  EXPECT_EQ(fault(asking(search_mode::text, "words", {1})), "vector");
  EXPECT_EQ(fault(asking(search_mode::semantic, "words")), "");
  EXPECT_EQ(fault(asking(search_mode::semantic, "", {1})), "");
  EXPECT_EQ(fault(asking(search_mode::semantic, "")), "q");
  EXPECT_EQ(fault(asking(search_mode::hybrid, "words", {1})), "");
  EXPECT_EQ(fault(asking(search_mode::hybrid, "", {1})), "q");
  auto by_words = asking(search_mode::text, "words");
  by_words.min_similarity = 0.5;
  EXPECT_EQ(fault(by_words), "min_similarity");
}

TEST(check_search, holds_every_part_against_its_limit) {
  using namespace limits;
  const double nan = std::numeric_limits<double>::quiet_NaN();
  EXPECT_EQ(fault_of_changed([](auto& r) { r.limit = 0; }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.limit = search_limit_max; }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.limit = search_limit_max + 1; }), "limit");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.offset = search_results_max - r.limit; }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.offset = search_results_max - r.limit + 1; }), "offset");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.offset = UINT32_MAX; }), "offset");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.query.assign(search_query_bytes_max, 'q'); }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.query.assign(search_query_bytes_max + 1, 'q'); }), "q");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.filter.assign(search_filter_bytes_max + 1, 'q'); }), "filter");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.prefix.assign(key_bytes_max + 1, 'q'); }), "prefix");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.vector.resize(vector_dimension_max); }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.vector.resize(vector_dimension_max + 1); }), "vector");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.vector = {std::numeric_limits<float>::infinity()}; }), "vector");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.text_weight = -1; }), "text_weight");
  EXPECT_EQ(fault_of_changed([&](auto& r) { r.text_weight = nan; }), "text_weight");
  EXPECT_EQ(fault_of_changed([&](auto& r) { r.vector_weight = nan; }), "vector_weight");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.text_weight = 0; }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.text_weight = r.vector_weight = 0; }), "text_weight");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.min_similarity = -2.5; }), "");
  EXPECT_EQ(fault_of_changed([&](auto& r) { r.min_similarity = nan; }), "min_similarity");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.fields.assign(search_fields_max, "f"); }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.fields.assign(search_fields_max + 1, "f"); }), "fields");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.fields = {""}; }), "fields");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.facets.assign(search_facets_max, {"f", 1}); }), "");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.facets.assign(search_facets_max + 1, {"f", 1}); }), "facets");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.facets = {{"f", 0}}; }), "facets");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.facets = {{"f", facet_values_max + 1}}; }), "facets");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.facets = {{"", 1}}; }), "facets");
  EXPECT_EQ(fault_of_changed([](auto& r) { r.cursor.assign(search_cursor_bytes_max + 1, 'c'); }), "cursor");
}

TEST(check_search, points_at_what_is_too_long) {
  auto wrong = check_search(asking(search_mode::text, std::string(limits::search_query_bytes_max + 5, 'q')));
  ASSERT_TRUE(wrong);
  EXPECT_EQ(wrong->begin, limits::search_query_bytes_max);
  EXPECT_EQ(wrong->end, limits::search_query_bytes_max + 5);
}

TEST(check_search, with_a_cursor_looks_at_the_limit_only) {
  auto r = asking(search_mode::text, "", {1});
  r.offset = UINT32_MAX;
  r.cursor = "c";
  EXPECT_EQ(fault(r), "");
  r.limit = 0;
  EXPECT_EQ(fault(r), "limit");
}

TEST(check_search, only_words_are_ordered_by_a_field) {
  search_request r;
  r.query = "a";
  r.sort = "price";
  EXPECT_FALSE(check_search(r));
  r.sort = "@price";
  EXPECT_EQ(check_search(r).value().part, "sort");
  r.sort = "price";
  r.mode = search_mode::hybrid;
  r.vector = {1};
  EXPECT_FALSE(check_search(r));
  r.mode = search_mode::semantic;
  EXPECT_EQ(check_search(r).value().part, "sort");
}

TEST(check_search, names_the_one_of_several_searches_that_is_wrong) {
  const auto good = asking(search_mode::text, "words");
  const auto fault_with = [&](auto change) {
    auto other = good;
    change(other);
    return fault(join_searches({good, good, other}));
  };
  EXPECT_EQ(fault_with([](search_request&) {}), "");
  EXPECT_EQ(fault_with([](search_request& r) { r.limit = 1'001; }), "searches[2].limit");
  EXPECT_EQ(fault_with([](search_request& r) { r.paged = true; }), "searches[2].paged");
  EXPECT_EQ(fault_with([](search_request& r) { r.relevant = true; }), "searches[2].relevant");
  EXPECT_EQ(fault_with([](search_request& r) { r.select = {""}; }), "searches[2].select");
  EXPECT_EQ(fault_with([&](search_request& r) { r.further = {good}; }), "searches[2].further");
  EXPECT_EQ(fault(join_searches(std::vector(limits::searches_at_once_max, good))), "");
  EXPECT_EQ(fault(join_searches(std::vector(limits::searches_at_once_max + 1, good))), "searches");
}

TEST(several_searches, are_as_fresh_as_the_most_demanding_one) {
  std::vector<search_request> searches(3);
  searches[0].freshness = searches[2].freshness = consistency::stale;
  searches[1].min_revision = revision_t{7};
  searches[2].wait_vectors = true;
  const auto joined = join_searches(searches);
  EXPECT_EQ(joined.freshness, consistency::linearizable);
  EXPECT_EQ(joined.min_revision, revision_t{7});
  EXPECT_TRUE(joined.wait_vectors);
}

TEST(several_searches, are_encoded_from_level_11_on) {
  auto page = asking(search_mode::hybrid, "words");
  page.collection = "shop";
  page.distinct = "model";
  page.select = {"name", "price"};
  page.relevant = true;
  page.fill = 0;
  const std::vector<request> batch{{1, 500, join_searches({asking(search_mode::text, "a"), page})}};
  const auto& sent = std::get<search_request>(batch.front().body);
  EXPECT_EQ(decode<search_request>(encode(sent), "search").value(), sent);
}

TEST(search_snippet, as_html_has_no_markup_but_the_marks) {
  EXPECT_EQ(html_of({"", "<b x='1'>R&D</b> \"caf\u00E9\"", {{9, 12}, {18, 23}}}),
            "&lt;b x=&#39;1&#39;&gt;<mark>R&amp;D</mark>&lt;/b&gt; &quot;<mark>caf\u00E9</mark>&quot;");
}

TEST(weighted_field, is_read_from_its_text) {
  EXPECT_EQ(read_weighted_field("name^5"), (weighted_field{"name", 5}));
  EXPECT_EQ(read_weighted_field("a^b^0.5"), (weighted_field{"a^b", 0.5}));
  for (const std::string name : {"name", "a^b", "^5", "a^", "a^0", "a^-1", "a^1e9", "a^5x"})
    EXPECT_EQ(read_weighted_field(name), weighted_field{name});
}

} // namespace
} // namespace troupe::check_search_tests
