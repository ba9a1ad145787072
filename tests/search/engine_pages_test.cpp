// What pages of results need: filters, facets and orders at the size at which columns are read in chunks, one
// hit for each group, chosen fields, and relevant hits.

#include "engine_support.hpp"
#include "search/documents/selection.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

#include <map>
#include <random>
#include <set>

namespace troupe::search::engine_pages_tests {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct product {
  std::optional<int> price;
  std::set<int> sizes;
  std::string colour;
  std::optional<int> model;
  bool has_word = false;

  std::string json() const {
    auto out = R"({"colour":")" + colour + R"(","name":")" + (has_word ? "red shoe" : "a hat") + '"';
    if (price) out += R"(,"price":)" + std::to_string(*price);
    if (model) out += R"(,"model":)" + std::to_string(*model);
    for (const int size : sizes)
      out += (size == *sizes.begin() ? R"(,"sizes":[)" : ",") + std::to_string(size);
    return out + (sizes.empty() ? "}" : "]}");
  }
  /// Returns a number by which ascending order is the order of the sort key.
  int rank_by(const sort_key& key) const {
    constexpr int last = 1'000'000;
    const int sign = key.descending ? -1 : 1;
    if (key.field == "price") return price ? sign * *price : last;
    if (key.field == "sizes")
      return sizes.empty() ? last : key.descending ? -*sizes.rbegin() : *sizes.begin();
    return sign * colour.front();
  }
};

/// An engine beside a plain list of its values.
class result_pages : public testing::Test {
protected:
  int below(int end) { return static_cast<int>(dice_() % static_cast<unsigned>(end)); }

  /// Writes random products. With `complete`, all have a price, so that its column has no gaps.
  void write(int count, bool complete) {
    for (int i = 0; i < count; ++i) {
      const auto key = "k" + std::to_string(below(3'000));
      product p{below(50), {}, std::string(1, static_cast<char>('a' + below(5))), below(40), below(3) == 0};
      if (!complete && below(4) == 0) p.price.reset();
      if (below(10) == 0) p.model.reset();
      for (int n = below(3); n > 0; --n)
        p.sizes.insert(below(20));
      put_json(engine_, key, p.json(), ++revision_);
      products_[key] = p;
    }
  }

  search_request random_page(int most_price) {
    search_request r;
    r.query = below(2) == 0 ? "shoe" : "*";
    r.filter = below(2) == 0 ? "price<" + std::to_string(most_price) + " -colour=a"
                             : "(price<=" + std::to_string(most_price - 1) + ") colour!=a";
    const std::string fields[]{"price", "sizes", "colour"};
    r.sort = fields[below(3)];
    r.descending = below(2) == 0;
    if (below(2) == 0) r.then_by = {{fields[below(3)], below(2) == 0}};
    r.facets = {{"colour", 10}, {"price", 2}};
    if (below(2) == 0) r.distinct = "model";
    r.limit = static_cast<std::uint32_t>(1 + below(60));
    r.offset = static_cast<std::uint32_t>(below(3) == 0 ? below(300) : 0);
    return r;
  }

  void check_random_page() {
    const int most_price = 1 + below(55);
    const auto r = random_page(most_price);
    SCOPED_TRACE(r.query + " " + r.filter + " sort " + r.sort + " distinct " + r.distinct);
    using row = std::pair<std::vector<int>, std::string>;
    std::set<row> matches;
    for (const auto& [key, p] : products_) {
      if (!p.price || *p.price >= most_price || p.colour == "a" || (r.query != "*" && !p.has_word)) continue;
      row one{{p.rank_by({r.sort, r.descending})}, key};
      for (const auto& next : r.then_by)
        one.first.push_back(p.rank_by(next));
      matches.insert(one);
    }
    keys wanted;
    std::set<std::string> groups;
    std::map<std::string, std::set<std::string>> groups_of_colour;
    std::set<int> prices;
    int sum_of_prices = 0;
    for (const auto& [ranks, key] : matches) {
      const auto& p = products_.at(key);
      const auto group = r.distinct.empty() || !p.model ? key : std::to_string(*p.model);
      if (groups.insert(group).second) wanted.push_back(key);
      groups_of_colour[p.colour].insert(group);
      prices.insert(*p.price);
      sum_of_prices += *p.price;
    }
    const auto found = answer_of(engine_, r);
    EXPECT_EQ(found.total, wanted.size());
    wanted.erase(wanted.begin(), wanted.begin() + std::min<std::ptrdiff_t>(r.offset, std::ssize(wanted)));
    wanted.resize(std::min<std::size_t>(wanted.size(), r.limit));
    EXPECT_EQ(keys_of(found), wanted);
    EXPECT_EQ(found.facets.at(0).values.size(), groups_of_colour.size());
    for (const auto& one : found.facets.at(0).values)
      EXPECT_EQ(one.count, groups_of_colour[one.value].size()) << one.value;
    ASSERT_EQ(found.facet_stats.size(), prices.empty() ? 0U : 1U);
    if (prices.empty()) return;
    EXPECT_EQ(found.facet_stats[0].min, *prices.begin());
    EXPECT_EQ(found.facet_stats[0].max, *prices.rbegin());
    EXPECT_EQ(found.facet_stats[0].sum, std::to_string(sum_of_prices));
  }

  std::mt19937_64 dice_{test_seed()};
  engine engine_ = make_engine();
  std::map<std::string, product> products_;
  std::uint64_t revision_ = 0;
};

TEST_F(result_pages, pages_and_facets_agree_with_a_sorted_list_while_values_are_replaced) {
  for (int round = 0; round < rounds(8); ++round) {
    write(2'000, round % 4 < 2);
    for (int step = below(2) * 1'000; step > 0 && engine_.merge_some(); --step) {
    }
    for (int i = 0; i < 25; ++i)
      check_random_page();
  }
}

TEST_F(result_pages, distinct_returns_the_best_hit_of_each_group_however_large_a_group_is) {
  for (int i = 0; i < 500; ++i)
    put_json(engine_, "a" + std::to_string(1'000 + i), R"({"name":"shoe","model":"runner"})", ++revision_);
  put_json(engine_, "b1", R"({"name":"a shoe for all of the year","model":7})", ++revision_);
  put_json(engine_, "b2", R"({"name":"a shoe","model":7})", ++revision_);
  put_json(engine_, "c", R"({"name":"a shoe that is of no model at all"})", ++revision_);
  auto r = text_ask_of("shoe");
  r.distinct = "model";
  r.limit = 3;
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("a1000", "b2", "c"));
  EXPECT_EQ(answer_of(engine_, r).total, 3U);
  r.distinct = "modle";
  EXPECT_THAT(answer_of(engine_, r).warnings, ElementsAre(testing::HasSubstr("did you mean \"model\"")));
}

TEST_F(result_pages, distinct_groups_an_array_by_its_smallest_number_even_if_no_double_holds_it) {
  const std::array models{"-9007199254740993", "[5,-9007199254740993]", "7", "[9007199254740993,7]"};
  for (std::size_t i = 0; i < models.size(); ++i)
    put_json(engine_, "k" + std::to_string(i), std::string{R"({"model":)"} + models[i] + "}", ++revision_);
  auto r = text_ask_of("*");
  r.distinct = "model";
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("k0", "k2"));
}

TEST_F(result_pages, distinct_searches_further_if_the_nearest_vectors_are_all_in_one_group) {
  for (int i = 0; i < 1'100; ++i) {
    const auto key = "k" + std::to_string(i);
    put_json(engine_, key, R"({"model":)" + std::to_string(i / 1'050) + "}", ++revision_);
    put_embedding(engine_, key, revision_, {1, static_cast<float>(i) / 100, 0, 0});
  }
  auto r = semantic_ask_of({1, 0, 0, 0});
  r.distinct = "model";
  const auto found = answer_of(engine_, r);
  EXPECT_THAT(keys_of(found), ElementsAre("k0", "k1050"));
}

TEST_F(result_pages, a_facet_counts_a_value_once_per_group_for_group_keys_of_any_type) {
  const std::array models{"0", "1", "1.5", "-1", "5000", "9007199254740993", "true", R"("one")"};
  for (std::size_t i = 0; i < models.size() * 50 * 2; ++i)
    put_json(engine_, "k" + std::to_string(i),
             R"({"size":)" + std::to_string(i / models.size() % 50) + R"(,"model":)" +
                 models[i % models.size()] + "}",
             ++revision_);
  auto r = text_ask_of("*");
  r.distinct = "model";
  r.facets = {{"size", 100}};
  const auto found = answer_of(engine_, r);
  EXPECT_EQ(found.total, models.size());
  EXPECT_THAT(
      found.facets.at(0).values,
      testing::AllOf(testing::SizeIs(50), testing::Each(testing::Field(&facet_value::count, models.size()))));
}

TEST_F(result_pages, a_facet_counts_thousands_of_different_values) {
  std::string numbers = R"({"n":[0.5)";
  for (int i = 1; i < 20'000; ++i)
    numbers += "," + std::to_string(i) + ".5";
  put_json(engine_, "a", numbers + "]}", 1);
  put_json(engine_, "b", R"({"n":[19999.5,3.5,9007199254740993]})", 2);
  auto r = text_ask_of("*");
  r.facets = {{"n", 3}};
  const auto found = answer_of(engine_, r);
  const auto number = facet_value::type::number;
  EXPECT_THAT(found.facets.at(0).values,
              ElementsAre(facet_value{"3.5", 2, number}, facet_value{"19999.5", 2, number},
                          facet_value{"0.5", 1, number}));
  EXPECT_THAT(found.facet_stats,
              ElementsAre(facet_range{"n", 0.5, 9007199254740992.0, "", "9007199254740993", 20'003,
                                      "9007199454760996", 9007199454760996.0 / 20'003}));
}

TEST_F(result_pages, ties_are_broken_by_the_configured_field) {
  engine_.set_tie_break(sort_key{"sold", true});
  for (int i = 0; i < 400; ++i)
    put_json(engine_, "k" + std::to_string(i),
             R"({"name":"a shoe","price":5,"sold":)" + std::to_string(i % 200) + ".5}", ++revision_);
  put_json(engine_, "short", R"({"name":"shoe","price":9})", ++revision_);
  auto r = text_ask_of("shoe");
  r.limit = 4;
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("short", "k199", "k399", "k198"));
  EXPECT_EQ(answer_of(engine_, r).total, 401U);
  r.sort = "price";
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("k199", "k399", "k198", "k398"));
}

TEST_F(result_pages, a_hybrid_search_keeps_only_relevant_hits_if_it_counts_or_sorts_them) {
  const auto add = [&](const std::string& key, const std::string& name, int price, float nearness) {
    put_json(engine_, key, R"({"name":")" + name + R"(","price":)" + std::to_string(price) + "}",
             ++revision_);
    put_embedding(engine_, key, revision_, {nearness, 1, 0, 0});
  };
  add("word", "sneaker polish", 30, 0);
  add("near", "trainers", 20, 9);
  add("nearly", "running shoes", 40, 3);
  add("far", "teapot", 10, 0.1F);
  add("farther", "lamp", 50, 0);
  auto r = hybrid_ask_of("sneaker", {1, 0, 0, 0});
  EXPECT_EQ(answer_of(engine_, r).total, 5U);
  r.facets = {{"price", 10}};
  EXPECT_EQ(answer_of(engine_, r).total, 3U);
  EXPECT_THAT(answer_of(engine_, r).facet_stats,
              ElementsAre(facet_range{"price", 20, 40, "", "", 3, "90", 30}));
  r.relevant = false;
  EXPECT_EQ(answer_of(engine_, r).total, 5U);
  r.relevant.reset();
  r.sort = "price";
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("word"));
  r.fill = 10;
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("near", "word", "nearly"));
  r.filter = "price<15";
  EXPECT_THAT(answer_of(engine_, r).hits, IsEmpty()) << "a filter makes nothing relevant";
  r.filter = {};
  r.min_similarity = 0.05;
  EXPECT_THAT(keys_of(answer_of(engine_, r)), ElementsAre("far", "near", "word", "nearly"));
}

std::string selected(std::string_view json, const std::vector<std::string>& paths,
                     media_type type = media_type::json) {
  search_hit hit;
  hit.type = type;
  hit.value = blob{json};
  select_members(hit, paths);
  return std::string{hit.value.view()};
}

TEST(select_members, keeps_the_order_and_the_spelling_of_the_value) {
  const auto* value = R"( {"id": 1.50e3, "a\u0062": "x\"},", "by": {"name": "Ada", "born": 1815},
                           "parts": [{"sku": "a", "n": [1, 2]}, 7, {"n": null}], "by.x": true} )";
  EXPECT_EQ(selected(value, {"ab", "id"}), R"({"id":1.50e3,"a\u0062":"x\"},"})");
  EXPECT_EQ(selected(value, {"by.name", "parts.n"}),
            R"({"by":{"name":"Ada"},"parts":[{"n":[1, 2]},{"n":null}]})");
  EXPECT_EQ(selected(value, {"by"}), R"({"by":{"name": "Ada", "born": 1815},"by.x":true})");
  EXPECT_EQ(selected(value, {"i", "id.x"}), "{}");
}

TEST(select_members, leaves_other_values_whole) {
  for (const auto* value :
       {"17", R"("text")", "", "{", R"({"a")", R"({"a":)", R"({"a":"\)", R"({"a":{]})", R"({"\x":1})", "[,]"})
    EXPECT_EQ(selected(value, {"a.b"}), value);
  EXPECT_EQ(selected(R"({"b":1} and more)", {"a"}, media_type::text), R"({"b":1} and more)");
  const auto deep = std::string(100'000, '[') + std::string(100'000, ']');
  EXPECT_LT(selected(deep, {"a"}).size(), 3 * json_recursion_max);
}

} // namespace
} // namespace troupe::search::engine_pages_tests
