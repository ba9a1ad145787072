// Article numbers, long strings, dates, web pages and names, as people store and type them.

#include "catalog_support.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/engine/value_filter.hpp"
#include "search/words/html_text.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_ordinary_data_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

/// The collection "c", whose values have these JSON values in the field "a".
store store_of(const collection_settings& settings, keys values) {
  for (auto& one : values)
    one.insert(0, R"({"a":)").push_back('}');
  store s;
  s.add_collection("c", settings, values);
  return s;
}

search_request filtering(std::string filter) {
  search_request asked;
  asked.filter = std::move(filter);
  asked.now_ms = 1'718'020'800'000; // 2024-06-10T12:00:00Z
  return asked;
}

keys facet_values(const store& s, const std::string& typed) {
  search_request asked;
  asked.facets = {{"a", 10, typed}};
  const auto found = s.answer(asked);
  keys values;
  for (const auto& one : found.facets.at(0).values)
    values.push_back(one.value);
  return values;
}

TEST(article_numbers, are_found_however_their_digits_are_grouped) {
  const keys spellings{"70412358",    "704.123.58", "7041 2358",
                       "70-41-23-58", "70,412,358", "70\u202F412\u202F358"};
  keys values{"70412359", "70412358", R"("No. 704.123.58 2 pieces")"};
  for (const auto& one : spellings)
    values.push_back('"' + one + '"');
  for (const auto& settings :
       {collection_settings{.prefix = {}, .fields = {"a^2"}}, {.prefix = {}, .infix = {"a"}}}) {
    const auto s = store_of(settings, values);
    for (const auto& query : spellings) {
      auto asked = plain_ask_of(query);
      asked.fill = 0;
      const auto found = s.answer(asked);
      EXPECT_EQ(found.total, values.size() - 1) << query;
      for (const auto& hit : found.hits)
        EXPECT_FALSE(marked_in(hit).empty()) << query << " in " << hit.key;
    }
    EXPECT_EQ(s.find("70412358").back(), "c/2");
    for (const auto* typed : {"70412", "704.1", "7041 23"})
      EXPECT_EQ(s.answer(plain_ask_of(typed, true)).total, values.size()) << typed;
  }
}

TEST(article_numbers, enabling_infix_finds_parts_of_words_at_once_and_numbers_after_the_rebuild) {
  auto s = store_of({}, {"18446744073709551615", R"("portable")", R"("1.5")"});
  EXPECT_THAT(s.find("551615"), IsEmpty());
  s.change("c", collection_settings{.prefix = "c/", .infix = {"a"}});
  EXPECT_THAT(s.find("table"), ElementsAre("c/1"));
  s.settle();
  for (const auto* query : {"18446744073709551615", "551615", "551.615"})
    EXPECT_THAT(s.find(query), ElementsAre("c/0")) << query;
  EXPECT_THAT(s.find("15"), IsEmpty());
}

TEST(long_strings, a_string_too_long_for_a_keyword_matches_every_inequality_and_no_equality) {
  const auto s = store_of({}, {'"' + std::string(300, 'x') + '"'});
  for (const auto& value :
       keys{"\"a\"", "\"\"", "'5'", "'TRUE'", "2024-06-01", "null", std::string(256, 'x')}) {
    EXPECT_EQ(s.answer(filtering("a!=" + value)).total, 1U) << value;
    EXPECT_EQ(s.answer(filtering("a=" + value)).total, 0U) << value;
  }
}

TEST(relative_times, are_compared_with_dates_and_unix_times) {
  const auto s =
      store_of({}, {R"("2024-06-03")", R"("2024-06-03T12:00:00Z")", R"("2024-06-03 14:00:00.000+02:00")",
                    "1717416000", "1717416000000", "1717416000000001", "1717416000000000001", "1717416000.5",
                    R"("2024-06-10 12:30")", R"("now")"});
  for (const auto& [filter, total] : {std::pair{"a<now-7d", 1U},
                                      {"a<=now-1w", 6U},
                                      {"a>now-168h", 3U},
                                      {"a >= NOW", 1U},
                                      {"a>now+0.5h", 0U},
                                      {"a:[now-7d..now]", 7U},
                                      {"a:now..now+30m", 1U},
                                      {"a:{now-7d TO *]", 3U},
                                      {"a BETWEEN now-1y AND now", 8U},
                                      {"now-7d<a<now", 2U},
                                      {"a:>'now-1s'", 1U},
                                      {"a=now", 1U},
                                      {"a:now", 1U}}) {
    const auto found = s.answer(filtering(filter));
    EXPECT_EQ(found.total, total) << filter;
    EXPECT_THAT(found.warnings, IsEmpty()) << filter;
  }
  auto asked = filtering("");
  asked.query = "a>now";
  asked.syntax = search_syntax::query;
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/8"));
}

TEST(relative_times, malformed_relative_times_are_refused_and_now_stays_usable_as_a_name) {
  auto s = store_of({}, {"2024"});
  for (const auto* filter :
       {"a<now-7", "a<now-1M", "a<now-", "a<now-d", "a<now--1d", "a<now-10001y", "a<now -7d", "a<now - 7d",
        "a<now 1h", "a<now +1h", "a:now-1d..now 1h", "a:now-1x..now", "a<\"now\"", "a<now()"})
    EXPECT_EQ(search_in(s.index, filtering(filter)).part, "filter") << filter;
  EXPECT_THAT(s.answer(filtering("a<now")).warnings, ElementsAre(HasSubstr("Unix times")));
  s.put("c/1", R"({"now":"2024-06-09"})");
  for (const auto* filter : {"now>\"2024-01-01\"", "now>now-7d"})
    EXPECT_THAT(keys_of(s.answer(filtering(filter))), ElementsAre("c/1")) << filter;
  value_filter watch{{}};
  EXPECT_THAT(watch.parse("a>now-7d").error().detail, HasSubstr("cannot compare with now"));
  EXPECT_TRUE(watch.parse("a=now"));
}

TEST(html_words, inline_markup_splits_words_only_where_a_reader_sees_separate_words) {
  for (const auto& [html, text] : {
           std::pair{"warranty<sup>2</sup>, TV<SUP><a href=x>1</a></SUP>", "warranty 2, TV 1"},
           {"a. <sup>1</sup>Note 10<sup>3</sup> Café<sup>TM</sup> price<sub>net</sub>",
            "a. 1 Note 10 3 Café TM price net"},
           {"<sup>1</sup>Note", "1 Note"},
           {"H<sub>2</sub>O Fe<sub>2</sub> 1<sup>st</sup> 5 m<sup>2</sup> <b>so</b>fa",
            "H2O Fe2 1st 5 m2 sofa"},
           {"<del>20</del><ins>15</ins> <a>Home</a><a>Shop</a>s", "20 15 Home Shops"},
       })
    EXPECT_EQ(text_of_html(html), text);
  const auto s = store_of({.prefix = {}, .html = {"a"}}, {R"("warranty<sup>2</sup>")"});
  EXPECT_EQ(s.answer(text_ask_of("warranty")).total, 1U);
  // The offsets of stored passages stay right.
  EXPECT_EQ(embeddable_text({"", s.values.at("c/0").json, media_type::json, {}}, {}, keys{"a"}), "warranty2");
}

TEST(facet_names, a_facet_query_finds_names_without_their_punctuation) {
  const auto s = store_of({.prefix = {}, .language = "french"},
                          {R"(["O'Neill","Jack O’Neill","ONeill","L'Oréal","J.Crew","McDonald Farm",1.5])"});
  for (const auto* typed : {"oneill", "o'nei", "neill"})
    EXPECT_THAT(facet_values(s, typed), UnorderedElementsAre("O'Neill", "Jack O’Neill", "ONeill")) << typed;
  for (const auto* typed : {"oneill jack", "jack o neill", "loreal", "oreal", "jcrew", "mcdonaldf", "1.5"})
    EXPECT_EQ(facet_values(s, typed).size(), 1U) << typed;
  EXPECT_THAT(facet_values(s, "15"), IsEmpty());
}

TEST(hangul, is_found_after_each_keystroke) {
  for (const auto* language : {"none", "english"})
    for (const auto& steps :
         {keys{"ㅎ", "하", "한", "한ㄱ", "한구", "한국"}, keys{"사", "삭", "사고", "사과"},
          keys{"다", "달", "닭"}, keys{"닭", "달갸", "달걀"}}) {
      const auto s = store_of({.prefix = {}, .language = language}, {'"' + steps.back() + '"', R"("마을")"});
      for (const auto& typed : steps) {
        const auto found = s.answer(plain_ask_of(typed, true));
        ASSERT_THAT(keys_of(found), ElementsAre("c/0")) << typed;
        EXPECT_THAT(marked_in(found.hits[0]), ElementsAre(steps.back()));
        EXPECT_THAT(facet_values(s, typed), ElementsAre(steps.back()));
      }
      EXPECT_EQ(s.answer(text_ask_of(steps.front() + "*")).total, steps.front() == "사" ? 1U : 0U);
    }
}

TEST(query_words, do_not_end_at_a_byte_that_is_a_space_in_latin_1) {
  const auto s = store_of({}, {R"("кухня voilà")", R"("ку ня voil")"});
  for (const auto* filter : {"кухня*", "a:voilà"})
    EXPECT_THAT(keys_of(s.answer(filtering(filter))), ElementsAre("c/0")) << filter;
}

TEST(infix_matches, infix_matches_rank_below_whole_words_however_common_these_are) {
  auto s = store_of({.prefix = {}, .infix = {"a"}}, {R"("Portable speaker")", R"("lamp")", R"("sofa")"});
  for (int i = 0; i < 12; ++i) {
    s.put("c/t" + std::to_string(i), R"({"a":"Oak","b":"a solid table for six people or more"})");
    EXPECT_EQ(s.find("table").back(), "c/0") << i;
    auto typing = plain_ask_of("table", true);
    typing.limit = 1;
    EXPECT_THAT(keys_of(s.answer(typing)), ElementsAre("c/t0")) << i;
  }
}

TEST(without_text_search, rules_and_boosts_apply) {
  auto node = plain_settings(2);
  node.text.reset();
  store s{.index = catalog::make(node).value()};
  s.add_collection("c", {}, {R"({"n":0})", R"({"n":1,"t":"on sale"})", R"({"n":2})", R"({"n":3})"});
  s.put("other", "{}", {1, 1});
  auto asked = semantic_ask_of({1, 0});
  asked.query = "kettles";
  collection_settings settings{
      .prefix = "c/", .boosts = {"n=2^3"}, .rules = {{"kettle", false, {"c/3"}, {"c/0"}}}};
  s.change("c", settings);
  EXPECT_TRUE(lacks_values_for(s.index, asked, key_ranges{{""}}));
  s.settle();
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/3", "c/2", "c/1", "other"));
  EXPECT_EQ(s.index.size().terms, 0U);
  settings.boosts = {"t:sale^3"};
  s.change("c", settings);
  s.settle();
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/3", "c/1", "c/2", "other"));
  s.change("c", collection_settings{.prefix = "c/", .tie_break = sort_key{"n", true}});
  s.settle();
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/3", "c/2", "c/1", "c/0", "other"));
  asked.collection = "c";
  asked.filter = "sale";
  EXPECT_EQ(search_in(s.index, asked).part, "filter");
  asked.mode = search_mode::hybrid;
  EXPECT_EQ(search_in(s.index, asked).part, "mode");
}

} // namespace
} // namespace troupe::search::engine_ordinary_data_tests
