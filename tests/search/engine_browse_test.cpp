// Searches without words, several sort keys, and warnings about unknown fields.

#include "command/check_search.hpp"
#include "command/codec.hpp"
#include "command/sort_text.hpp"
#include "engine_support.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

#include <map>
#include <random>

namespace troupe::search::engine_browse_tests {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class engine_browse : public ::testing::Test {
protected:
  void SetUp() override {
    put_json(shop, "a", R"({"name":"owl","price":5,"short desc":2,"made":"2024-03-01 10:00:00+00"})", 3);
    put_json(shop, "b",
             R"({"name":"owl owl hat","price":20,"short desc":1,"made":"2024-03-01T10:30:00+0100"})", 1);
    put_json(shop, "c",
             R"({"name":"an owl in a big hat","price":20,"author":{"born":1},"made":"2024-03-01T09:45:00Z"})",
             2);
  }

  /// Returns the keys of the hits in this sort order, or the refusal.
  std::string sorted(const std::string& text, std::string query = {}) const {
    search_request ask;
    ask.query = std::move(query);
    if (auto wrong = read_sort(text, ask); !wrong.empty()) return wrong;
    const auto found = check_search(ask).value_or(shop.search(ask));
    std::string out = found.detail;
    for (const auto& hit : found.hits)
      out += hit.key;
    return out;
  }
  std::vector<std::string> warnings(const std::string& filter, const key_ranges* readable = nullptr) const {
    search_request ask;
    ask.filter = filter;
    return shop.search(ask, readable).warnings;
  }

  engine shop = make_engine(plain_settings(0));
};

TEST_F(engine_browse, finds_all_values_without_words) {
  search_request ask;
  for (const auto* all : {"*", " * ", "*:*"}) {
    ask.query = all;
    EXPECT_EQ(keys_of(answer_of(shop, ask)), (keys{"a", "b", "c"}));
  }
  ask.query = "";
  EXPECT_TRUE(check_search(ask));
  ask.facets = {{"price"}};
  for (const auto syntax : {search_syntax::plain, search_syntax::query}) {
    ask.syntax = syntax;
    EXPECT_FALSE(check_search(ask));
    EXPECT_EQ(answer_of(shop, ask).facets.at(0).values.at(0).count, 2U);
  }
}

TEST_F(engine_browse, sort_accepts_the_syntax_of_other_query_languages) {
  for (const auto* text : {"price:desc", "price:DESC", "price:Desc", "price DESC", "price: desc", " -price ",
                           "price:-1", "price:descending", "\"price\" desc", "`price`:desc",
                           "ORDER BY price DESC NULLS LAST", "price:desc,"})
    EXPECT_EQ(sorted(text), "bca") << text;
  for (const auto* text : {"price:desc,name", "price DESC, name ASC", "-price,+name", "-price, name",
                           "price:desc,@revision:desc", "-price,made:desc,name,name"})
    EXPECT_EQ(sorted(text), "cba") << text;
  for (const auto* text : {"_text_match:desc", "_score", "@score", "@score:desc,price:desc"})
    EXPECT_EQ(sorted(text, "hat"), "bc") << text;
  EXPECT_EQ(sorted("price:desc,@score:asc", "owl"), "cba");
  EXPECT_EQ(sorted("made"), "bca") << "by time, not by text";
}

TEST_F(engine_browse, a_sort_text_that_equals_a_field_name_sorts_by_that_field) {
  EXPECT_EQ(sorted("short desc"), "bac");
  EXPECT_EQ(sorted("short desc:desc"), "abc");
  EXPECT_EQ(sorted("\"short desc\",name"), "bac");
}

TEST_F(engine_browse, an_invalid_sort_is_refused_with_an_example_of_the_right_syntax) {
  for (const auto* text :
       {"price:dsc", "price name", "price;name", "-price:asc", "\"price\" down", "lower(name)", "desc(price)",
        "price(missing_values: first):desc", "_geoPoint(1,2):asc", R"(["price:desc"])"})
    EXPECT_THAT(sorted(text), HasSubstr("price:desc,name")) << text;
  EXPECT_THAT(sorted("price NULLS FIRST"), HasSubstr("come last"));
  EXPECT_THAT(sorted("a,b,c,d,e"), HasSubstr("there are 5 keys, the limit is 4"));
  for (const auto* text : {"", "-", ":desc", "a,,b"})
    EXPECT_THAT(sorted(text), HasSubstr("needs the name")) << text;
}

TEST_F(engine_browse, sort_keys_and_search_warnings_round_trip) {
  for (const auto& [text, level] : {std::pair{"price:desc", 4U}, {"price,name", 10U}, {"short desc", 10U}}) {
    search_request ask;
    ASSERT_EQ(read_sort(text, ask), "");
    const std::vector<request> batch{{1, 100, ask}};
    EXPECT_EQ(decode_requests(encode_requests(batch, level)).value(), batch);
  }
  search_result found;
  found.warnings = {"one"};
  const std::vector<answer> answers{{1, found}};
  EXPECT_EQ(decode_answers(encode_answers(answers)).value(), answers);
}

TEST_F(engine_browse, warns_of_unknown_fields) {
  auto ask = text_ask_of("owl OR nme:owl");
  ask.filter = "prize<9 OR prize>9 OR has:author";
  ask.sort = "PRICE";
  ask.then_by = {{"@revision"}, {"weight"}};
  ask.facets = {{"born"}, {"price"}};
  ask.fields = {"naem^2", "name"};
  EXPECT_THAT(answer_of(shop, ask).warnings,
              ElementsAre(R"(filter: no value has the field "prize"; did you mean "price"?)",
                          R"(sort: no value has the field "PRICE"; did you mean "price"?)",
                          R"(sort: no value has the field "weight")",
                          R"(facets: no value has the field "born"; did you mean "author.born"?)",
                          R"(fields: no value has the field "naem"; did you mean "name"?)",
                          R"(q: no value has the field "nme"; did you mean "name"?)"));
  EXPECT_THAT(warnings("name:or"), IsEmpty());
  EXPECT_THAT(warnings("name: owl \"price\""), IsEmpty());
  EXPECT_EQ(warnings("a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1").size(), 8U);
}

TEST_F(engine_browse, a_valid_filter_that_looks_like_another_query_language_gets_a_warning) {
  put_json(shop, "d", R"({"name":"x|y*"})", 4);
  for (const auto& [filter, says] : {std::pair{"name=~owl", "name:word"},
                                     {R"(name="ow*")", "name:begin*"},
                                     {R"(name!="owl,hat")", "IN [red, blue]"},
                                     {"name='owl", "is not closed"},
                                     {"prize is null", "did you mean"}})
    EXPECT_THAT(warnings(filter), ElementsAre(HasSubstr(says))) << filter;
  for (const auto* filter : {R"(name="x|y*" price=5)", "price is null", "author is null"})
    EXPECT_THAT(warnings(filter), IsEmpty()) << filter;
  const key_ranges readable{{"a"}};
  EXPECT_THAT(warnings(R"(name="x|y*")", &readable), ElementsAre(HasSubstr("whole string")));
}

TEST_F(engine_browse, warns_as_if_there_were_only_the_readable_keys) {
  const key_ranges readable{{"a"}};
  EXPECT_THAT(warnings("author.born=1 has:author author.borm=1", &readable),
              ElementsAre(R"(filter: no value has the field "author.born")",
                          R"(filter: no value has the field "author")",
                          R"(filter: no value has the field "author.borm")"));
  put_json(shop, "a2", R"({"author":{"born":2}})", 4);
  EXPECT_THAT(warnings("author.born=1", &readable), IsEmpty());
  shop.erase("a2");
  EXPECT_EQ(warnings("author.born=1", &readable).size(), 1U);
}

/// The matches may be many or few, and at the beginning or the end of the keys.
TEST(engine_browse_model, ties_are_in_the_order_of_the_keys) {
  std::mt19937_64 random{test_seed()};
  auto shop = make_engine(plain_settings(0));
  std::map<std::string, std::uint64_t> stored;
  for (std::uint64_t revision = 1; revision <= 1'500; ++revision) {
    const auto number = random() % 900;
    const auto key = std::to_string(100 + number);
    if (random() % 8 == 0) {
      stored.erase(key);
      shop.erase(key);
    } else {
      stored[key] = random() % 4 == 0 ? random() % 900 : number;
      put_json(shop, key, R"({"same":1,"n":)" + std::to_string(stored[key]) + "}", revision);
    }
  }
  const key_ranges readable{{"2", "5", "9"}};
  for (int round = 0; round < 300; ++round) {
    const auto least = random() % 900;
    const bool is_restricted = random() % 3 == 0;
    search_request ask;
    ask.filter = "n>=" + std::to_string(least);
    ask.limit = static_cast<std::uint32_t>(1 + random() % 12);
    ask.offset = static_cast<std::uint32_t>(random() % 3);
    if (random() % 3 == 0) ask.prefix = std::to_string(1 + random() % 9);
    if (random() % 2 == 0) ask.sort = "same";
    if (random() % 2 == 0) ask.facets = {{"same"}};
    keys expected;
    for (const auto& [key, n] : stored)
      if (n >= least && key.starts_with(ask.prefix) && (!is_restricted || readable.contains(key)))
        expected.push_back(key);
    const auto found = shop.search(ask, is_restricted ? &readable : nullptr);
    ASSERT_EQ(found.total, expected.size());
    expected.resize(std::min<std::size_t>(expected.size(), ask.offset + ask.limit));
    expected.erase(expected.begin(), std::ranges::next(expected.begin(), ask.offset, expected.end()));
    ASSERT_EQ(keys_of(found), expected) << ask.filter << " in " << ask.prefix;
  }
}

/// The expected order comes from stable sorts by one sort key at a time, from the last to the first.
TEST(engine_browse_model, pages_sorted_by_several_fields_agree_with_a_stable_sort) {
  std::mt19937_64 random{test_seed()};
  struct row {
    std::string key;
    std::vector<std::vector<std::uint64_t>> fields; ///< f0, f1, ...: arrays, also empty ones
  };
  auto shop = make_engine(plain_settings(0));
  std::vector<row> rows(60);
  for (std::size_t i = 0; i < 200; ++i) {
    const auto place = i < rows.size() ? rows.size() - 1 - i : random() % rows.size();
    auto& one = rows[place] = {std::to_string(100 + place), std::vector<std::vector<std::uint64_t>>(4)};
    std::string json;
    for (std::size_t f = 0; f < one.fields.size(); ++f) {
      json += (f == 0 ? "{\"f" : ",\"f") + std::to_string(f) + "\":[null";
      for (auto n = random() % 3; n > 0; --n)
        json += "," + std::to_string(one.fields[f].emplace_back(random() % 3));
      json += "]";
    }
    put_json(shop, one.key, json + "}", i + 1);
  }
  for (int round = 0; round < 50; ++round) {
    auto expected = rows;
    std::string text;
    for (auto n = 1 + random() % 4; n > 0; --n) {
      const auto f = random() % 4;
      const bool descending = random() % 2 == 0;
      text.insert(0, (descending ? "-f" : "f") + std::to_string(f) + ",");
      const auto rank = [&](const row& r) {
        std::uint64_t first = 9;
        for (const auto value : r.fields[f])
          first = std::min(first, descending ? 2 - value : value);
        return first;
      };
      std::ranges::stable_sort(expected, {}, rank);
    }
    search_request ask;
    ASSERT_EQ(read_sort(text, ask), "");
    for (ask.limit = 7; ask.offset < rows.size(); ask.offset += ask.limit) {
      const auto page = keys_of(answer_of(shop, ask));
      ASSERT_EQ(page.size(), std::min<std::size_t>(ask.limit, rows.size() - ask.offset));
      for (std::size_t i = 0; i < page.size(); ++i)
        ASSERT_EQ(page[i], expected[ask.offset + i].key) << text;
    }
  }
}

} // namespace
} // namespace troupe::search::engine_browse_tests
