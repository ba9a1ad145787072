// Filters as people bring them from other languages: each gets the intended result, in a search and in a
// watch, or a refusal that shows troupe's spelling.

#include "command/facet_text.hpp"
#include "engine_support.hpp"
#include "search/engine/value_filter.hpp"

#include <gmock/gmock.h>

#include <map>

namespace troupe::search::engine_filter_spellings_tests {
namespace {

using ::testing::HasSubstr;

struct spelling {
  std::string text;
  std::string expected; ///< the keys, or part of the refusal
};

class filter_spellings : public ::testing::Test {
protected:
  void SetUp() override {
    for (const auto& [key, json] : values)
      put_json(shop, key, json, 1);
  }

  static std::string joined(const search_result& found) {
    if (found.code != search_outcome::ok) return "refused: " + found.detail;
    auto all = keys_of(found);
    std::ranges::sort(all);
    std::string out;
    for (const auto& key : all)
      out += key;
    return out;
  }
  std::string searched(const std::string& filter) const {
    search_request ask;
    ask.filter = filter;
    const auto found = shop.search(ask);
    EXPECT_TRUE(found.begin <= found.end && found.end <= filter.size()) << filter;
    return joined(found);
  }
  std::string watched(const std::string& filter) {
    const auto tree = watch.parse(filter);
    if (!tree) return "refused: " + tree.error().detail;
    std::string out;
    for (const auto& [key, json] : values) {
      key_value value;
      value.key = key;
      value.value = blob{json};
      value.type = media_type::json;
      value.mod_revision = revision_t{1};
      if (watch.matches(*tree, value)) out += key;
    }
    return out;
  }
  void expect_keys(const std::vector<spelling>& table) {
    for (const auto& [filter, expected] : table) {
      EXPECT_EQ(searched(filter), expected) << filter;
      EXPECT_EQ(watched(filter), expected) << filter;
    }
  }

  void expect_refusals(const std::vector<spelling>& table) {
    for (const auto& [filter, says] : table) {
      EXPECT_THAT(searched(filter), ::testing::AllOf(::testing::StartsWith("refused"), HasSubstr(says)))
          << filter;
      EXPECT_EQ(watched(filter), searched(filter));
    }
  }

  void add(const std::string& key, const std::string& json) {
    values[key] = json;
    put_json(shop, key, json, 1);
  }

  std::map<std::string, std::string> values{
      {"a", R"({"colour":"red","price":5,"new":true,"tags":["x","y"],"zip":"12345","by":"O'Brien","t":-5,
                "made":"2024-03-09 10:00:00+00","in stock":1})"},
      {"b", R"({"colour":"blue","price":20,"new":false,"tags":["y"],"zip":12345,"t":5,"flag":"TRUE",
                "made":"2024-03-01T00:30:00+0100","url":"http://a/b?c=d&e=f"})"},
      {"c", R"({"colour":"light blue","price":9.5,"made":"2024-03-01 12:00:00","flag":"null","id":1234567})"},
      {"d", R"({"colour":null,"text":"note: made in China or not, the file exists","pool":"None"})"}};
  engine shop = make_engine(plain_settings(0));
  value_filter watch{*plain_settings(0).text};
};

TEST_F(filter_spellings, javascript_syntax_finds_the_intended_keys) {
  expect_keys({{"!(colour=red)", "bcd"},
               {"! (colour == 'red')", "bcd"},
               {"!colour=red", "bcd"},
               {"!has:price", "d"},
               {"colour=red || colour=blue", "ab"},
               {"colour=red||colour=blue", "ab"},
               {"colour === \"red\" && price !== 20", "a"},
               {"price>1&&!(price>9)||price==20", "ab"},
               {"price>1&&-colour=red", "bc"},
               {"colour:red||colour:light", "ac"},
               {R"("red" || "light")", "ac"},
               {"colour == null", "d"},
               {"colour !== undefined", "abc"},
               {"colour === `light blue`", "c"},
               {"by == 'O\\'Brien'", "a"}});
}

TEST_F(filter_spellings, python_syntax_finds_the_intended_keys) {
  expect_keys({{"colour == 'red' or colour == 'blue'", "ab"},
               {"price > 1 and not colour == 'red'", "bc"},
               {"not (price < 6 or price > 10)", "cd"},
               {"(price < 6) | (price > 10)", "ab"},
               {"(price > 1) & ~(colour == 'red')", "bc"},
               {"new == True", "a"},
               {"new is False", "b"},
               {"price is None", "d"},
               {"price != None", "abc"},
               {"price is not None", "abc"},
               {"colour in ['red', 'light blue']", "ac"},
               {"colour not in ('red',)", "bcd"},
               {"5<price<20", "c"},
               {"5 <= price < 20", "ac"},
               {"10 > price", "ac"}});
}

TEST_F(filter_spellings, sql_syntax_finds_the_intended_keys) {
  expect_keys({{"colour = 'light blue'", "c"},
               {"colour <> 'red'", "bc"},
               {"by = 'O''Brien'", "a"},
               {"by = 'O'Brien'", "a"},
               {"price = '5'", "a"},
               {"price > '9'", "bc"},
               {"`in stock` = 1", "a"},
               {"colour IN ('red', 'blue')", "ab"},
               {"price in (5,20) And colour NOT IN ('red');", "b"},
               {"price BETWEEN 5 AND 10", "ac"},
               {"price between 5 and 10 and new = TRUE", "a"},
               {"price NOT BETWEEN 5 AND 10", "b"},
               {"colour IS NULL", "d"},
               {"colour is not null", "abc"},
               {"NOT colour IS NULL", "abc"},
               {"price IS NULL OR price = 5", "ad"},
               {"new IS NOT TRUE", "bcd"},
               {"colour = NULL", "d"}});
}

TEST_F(filter_spellings, lucene_syntax_finds_the_intended_keys) {
  expect_keys({{"price:[5 TO 10]", "ac"},
               {"price:{5 TO 20}", "c"},
               {"price:{5 TO 20]", "bc"},
               {"price:[10 TO *]", "b"},
               {"made:[2024-03-01 TO 2024-03-02]", "c"},
               {"+colour:blue -colour:light", "b"},
               {"colour:red or colour:(light blue)", "ac"},
               {"price:*", "abc"},
               {"_exists_:new", "ab"},
               {"*:*", "abcd"}});
}

TEST_F(filter_spellings, typesense_syntax_finds_the_intended_keys) {
  expect_keys({{"colour:=blue", "b"},
               {"colour:= light blue && price:>5", "c"},
               {"colour:=`light blue`", "c"},
               {"colour:=red price:<6", "a"},
               {"colour: blue", "bc"},
               {"colour : red", "a"},
               {"tags:!=x", "bcd"},
               {"colour:!blue", "ad"},
               {"price:>=9.5", "bc"},
               {"price: <10", "ac"},
               {"colour:[red, light]", "ac"},
               {"colour:=[red, light blue]", "ac"},
               {"colour:!=[red,blue]", "cd"},
               {"colour:![red, blue]", "d"},
               {"price:[5..10]", "ac"},
               {"price:[1..5, 20]", "ab"},
               {"price:[<6, >10]", "ab"},
               {"price:5..10", "ac"},
               {"new:true", "a"},
               {"new: false", "b"},
               {"price:9.5", "c"},
               {"id:1234567", "c"},
               {"t:-5", "a"},
               {"zip:=12345", "ab"}});
}

TEST_F(filter_spellings, meilisearch_syntax_finds_the_intended_keys) {
  expect_keys({{"colour IN [red, 'light blue',]", "ac"},
               {"colour NOT IN [red]", "bcd"},
               {"NOT colour IN [red]", "bcd"},
               {"colour IN []", ""},
               {"colour NOT IN [] or price=5", "abcd"},
               {"zip IN [12345]", "ab"},
               {"price 5 TO 10", "ac"},
               {"new EXISTS", "ab"},
               {"new NOT EXISTS AND price EXISTS", "c"},
               {"'in stock' = 1", "a"},
               {R"(["price > 1", ["colour = red", "colour = \"light blue\""]])", "ac"},
               {R"(["", [], ["price=5 OR price=20"], "-new=true"])", "b"},
               {"[]", "abcd"}});
}

TEST_F(filter_spellings, typographic_quotes_and_comparison_signs_find_the_intended_keys) {
  expect_keys({{"colour=\u201Clight blue\u201D", "c"},
               {"colour = \u2018light blue\u2019", "c"},
               {"colour=\u201Elight blue\u201C", "c"},
               {"colour:\u201Clight blue\u201D", "c"},
               {"\u201Cin stock\u201D=1", "a"},
               {"price\u226410", "ac"},
               {"colour \u2260\u00A0red", "bc"}});
}

TEST_F(filter_spellings, dates_and_times_in_common_formats_find_the_intended_keys) {
  expect_keys({{"made>2024-03-01", "ac"},
               {"made>2024-03-01 12:00:00", "a"},
               {"made>=2024-03-01 12:00 price>6", "c"},
               {"made>'2024-03-01 12:30:00+01'", "ac"},
               {"made>2024-03-01 12:30:00 +0100", "ac"},
               {"made=2024-03-09T10:00:00Z", "a"},
               {"made=\"2024-03-09T10:00:00Z\"", ""},
               {"made BETWEEN '2024-02-29' AND '2024-03-01'", "b"},
               {"2024-03-01<=made<2024-03-02", "c"}});
}

TEST_F(filter_spellings, native_filters_that_resemble_other_syntaxes_keep_their_meaning) {
  expect_keys({{R"("made" "in" ("china" OR "japan"))", "d"},
               {"chin* japn~1 OR exist*", "d"},
               {"url=http://a/b?c=d&e=f", "b"},
               {"by=O'Brien", "a"},
               {"flag=TRUE", "b"},
               {"pool=None", "d"},
               {"zip=12345", "ab"},
               {"zip=\"12345\"", "a"},
               {"colour=\"red\", price=5", "a"},
               {"tags!=x", "b"},
               {"price <= 20 \"light\"", "c"}});
}

TEST_F(filter_spellings, a_condition_in_lower_case_is_never_searched_as_words) {
  add("e", R"({"text":"this is true: value is null, key not in (cache), timeout between 1 and 5"})");
  add("f", R"({"text":"error: timeout !important","error":"E5","band":"'til"})");
  expect_keys({{"made in (china)", ""},
               {"this is true", ""},
               {"timeout between 1 and 5", ""},
               {"error: timeout", ""},
               {"value is null", "abcdef"},
               {"!colour is null", "abc"},
               {"text:(value is null)", "e"},
               {"text:(error: timeout) band='til", "f"}});
}

TEST_F(filter_spellings, a_stray_word_or_an_ambiguous_value_is_refused_with_the_spelling_that_works) {
  expect_refusals({{"city!=New York City", R"(city!="New York City")"},
                   {"colour=red or blue", "AND, OR and NOT"},
                   {R"("red" | "blue")", "AND, OR and NOT"},
                   {"colour:(red or blue)", "in capitals"},
                   {"in_stock", "in_stock=true"},
                   {"-in_stock", R"(Write "in_stock")"},
                   {"!in_stock", "name=false"},
                   {"price gt 5", "needs a field"},
                   {"price<6 limit 1", "needs a field"},
                   {"-run: AND price=5", "lacks a value"},
                   {R"(["price=5", "new"])", "new=true"},
                   {"colour=red,blue", "colour IN [red, blue]"},
                   {"colour!= price<5", R"(colour!="")"},
                   {"colour!=red;blue", "colour NOT IN [red, blue]"},
                   {"colour!=[red]", "colour NOT IN [red]"},
                   {"price!=5|20", "price NOT IN [5, 20]"},
                   {"colour=red;", R"(colour="red;")"},
                   {"colour!=re*", "name:begin*"},
                   {"colour IN [re*]", "name:begin*"},
                   {"id=123456789012345678901234", R"(id="123456789012345678901234")"},
                   {"id NOT IN [18446744073709551617]", "1.8446744073709552e+19"},
                   {"id>123456789012345678901234", "exactly"},
                   {"price=0.1000000000000000001", "exactly"}});
  add("e", R"({"id":123456789012345678901234,"x":0.1,"tags":"a,b"})");
  add("f", R"({"id":"123456789012345678901235"})");
  expect_keys({{"id='123456789012345678901235'", "f"},
               {"id=1.2345678901234568e+23", "e"},
               {"x=0.10000000000000001", "e"},
               {"x<0.3333333333333333333333333333", "e"},
               {R"(tags="a,b")", "e"}});
}

TEST_F(filter_spellings, the_name_of_a_time_zone_is_part_of_a_time_but_an_operator_is_not) {
  add("e", R"({"made":"2024-03-01T13:00:00+01:00[Europe/Paris]"})");
  expect_keys({{"made=2024-03-01T13:00:00+01:00[Europe/Paris]", "ce"},
               {"made=2024-03-01 13:00:00 +0100 CET", "ce"},
               {"made=2024-03-01 13:00:00 +0100 OR price=5", "ace"},
               {"made 2024-03-01 13:00 +0100 TO 2024-03-02", "ce"}});
}

TEST_F(filter_spellings, times_are_compared_and_sorted_with_all_fractional_digits) {
  add("e", R"({"at":"2024-03-01T00:00:00.1234568Z"})");
  add("f", R"({"at":"2024-03-01T01:00:00.123456700+01:00"})");
  add("g", R"({"at":"2024-03-01T00:00:00.123456Z"})");
  expect_keys({{"at=2024-03-01T00:00:00.1234567Z", "f"},
               {"at!=2024-03-01T00:00:00.1234567Z", "eg"},
               {"at>2024-03-01T00:00:00.1234567Z", "e"},
               {"at<=2024-03-01T00:00:00.1234567Z", "fg"},
               {"at=2024-03-01T00:00:00.123456000Z", "g"}});
  search_request ask;
  ask.filter = "has:at";
  ask.sort = "at";
  EXPECT_EQ(keys_of(answer_of(shop, ask)), (keys{"g", "f", "e"}));
}

TEST_F(filter_spellings, unsupported_syntax_is_refused_with_an_example_of_the_native_syntax) {
  const std::vector<spelling> table{{"colour LIKE 'r%'", "name:begin*"},
                                    {"colour not like \"%e\"", "name:begin*"},
                                    {"colour CONTAINS re", "name:word"},
                                    {"colour like r%", "name:begin*"},
                                    {"colour:=r*", "name:begin*"},
                                    {"colour is not 'red'", "name=value"},
                                    {"colour: (red OR blue)", "colour:(red OR blue)"},
                                    {"colour STARTS WITH re", "name:begin*"},
                                    {"colour ~ '^r'", "name:begin*"},
                                    {"colour =~ /r/", "name:begin*"},
                                    {"tags.includes(\"x\")", "name:word"},
                                    {"_geoRadius(1, 2, 3)", "no patterns or functions"},
                                    {"colour = lower('RED')", "no patterns or functions"},
                                    {"'x' in tags", "tags=\"red\""},
                                    {"tags IS EMPTY", "-has:name"},
                                    {"tags IS NOT EMPTY", "-has:name"},
                                    {"price=>5", ">="},
                                    {"price>1 AND <5", "price>1 AND price<5"},
                                    {"price>1 and <5", "price>1 AND price<5"},
                                    {"price > 2 * 3", "price<20"},
                                    {"colour=[red, blue]", "IN [red, blue]"},
                                    {"colour=red&price<6", "AND"},
                                    {"colour=red, price<6", "AND"},
                                    {"colour IN [red", "IN [red, \"light blue\"]"},
                                    {"colour IN red", "IN [red, \"light blue\"]"},
                                    {"colour IN (light blue)", "IN [red, \"light blue\"]"},
                                    {"colour BETWEEN a AND c", "price>=1 price<=5"},
                                    {"colour:[a TO c]", "with a number"},
                                    {"colour=\"red", "is not closed"},
                                    {"colour=red ||", "stands between"},
                                    {"made>'2024-03-01'::date", "A condition ends here"},
                                    {"made>2024-03-01T12:00:00 01:00", "%2B"},
                                    {"WHERE price<6", "price<20 colour=red"},
                                    {"price<6 ORDER BY price", "sort=price:desc"},
                                    {R"({"colour":"red"})", "price<20 colour=red"},
                                    {R"x(["price=5", "price=1) OR (price=20"])x", "not in pairs"},
                                    {R"(["by=\"a", "b\""])", "is not closed"}};
  expect_refusals(table);
}

TEST_F(filter_spellings, a_query_accepts_foreign_symbols_but_reads_foreign_keywords_as_words) {
  const std::vector<spelling> table{{"colour=red or colour='light blue'", "ac"},
                                    {"red || light", "ac"},
                                    {"blue && !(colour=blue)", "c"},
                                    {"price:[5 TO 10]", "ac"},
                                    {"china or not", "d"},
                                    {"made in (china)", "d"},
                                    {"file EXISTS", "d"},
                                    {"|| !china &&", "d"},
                                    {"colour: red", ""}};
  for (const auto& [query, expected] : table)
    EXPECT_EQ(joined(shop.search(text_ask_of(query))), expected) << query;
}

TEST_F(filter_spellings, the_filter_for_a_facet_value_finds_as_many_keys_as_the_facet_counted) {
  search_request ask;
  ask.facets = {{"flag"}, {"made"}, {"zip"}, {"pool"}, {"by"}, {"t"}, {"in stock"}};
  for (const auto& facet : answer_of(shop, ask).facets)
    for (const auto& one : facet.values)
      EXPECT_EQ(searched(filter_text(facet.field, one)).size(), one.count) << filter_text(facet.field, one);
}

} // namespace
} // namespace troupe::search::engine_filter_spellings_tests
