// Questions that people ask of a table or a manual without tuning anything.

#include "catalog_support.hpp"
#include "search/engine/chosen_fields.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_defaults_tests {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(a_sorted_search, takes_partial_matches_only_if_there_is_no_complete_one_or_fill_asks_for_them) {
  store s;
  s.add_collection("c", {},
                   {R"({"a":"sleeping bag","price":50})", R"({"a":"rope in a bag","price":5})",
                    R"({"a":"tent"})", R"({"a":"stove"})", R"({"a":"lamp"})"});
  auto asked = plain_ask_of("sleeping bag");
  asked.sort = "price";
  for (const auto* collection : {"c", ""}) {
    asked.collection = collection;
    EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/0"));
    s.put("outside", R"({"a":"mat"})");
  }
  const key_ranges others{{"c/1", "c/2", "c/3"}};
  EXPECT_THAT(keys_of(s.answer(asked, &others)), ElementsAre("c/1"));
  asked.fill = 10;
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/1", "c/0"));
}

TEST(optional_stop_words, are_not_needed_for_a_match_but_rank_it) {
  store s;
  s.add_collection("c", {.prefix = {}, .language = "english"},
                   {R"({"a":"vitamin pills"})", R"({"a":"vitamin a pills"})", R"({"a":"a bag"})",
                    R"({"a":"the who"})", R"({"a":"the tent"})"});
  const auto found = [&](const char* query, bool are_optional) {
    auto asked = plain_ask_of(query);
    asked.fill = 0;
    asked.optional_stop_words = are_optional;
    return s.answer(asked);
  };
  EXPECT_THAT(keys_of(found("vitamin a pills", false)), ElementsAre("c/1"));
  EXPECT_THAT(keys_of(found("vitamin a pills", true)), ElementsAre("c/1", "c/0"));
  EXPECT_THAT(keys_of(found("the pills", true)), testing::SizeIs(2));
  EXPECT_THAT(keys_of(found("vitamin a", true)), ElementsAre("c/1"));
  EXPECT_THAT(keys_of(found("the vitamin bag", true)), IsEmpty());
  EXPECT_THAT(keys_of(found("the who", true)), ElementsAre("c/3"));
}

TEST(a_text_that_is_the_query, a_text_equal_to_a_numeric_query_ranks_above_matching_numbers) {
  keys books{R"({"title":"1984","about":"A long account of a state that watches all of its citizens"})",
             R"({"title":"Emma","votes":1984})", R"({"title":"Ivanhoe","votes":19843})",
             R"({"title":"All about 1815"})", R"({"title":"Waverley","year":1815})"};
  books.resize(40, R"({"title":"Some other book","votes":7})");
  for (const auto& fields : {keys{}, keys{"title", "about", "votes", "year"}}) {
    store s;
    s.add_collection("c", {.prefix = {}, .fields = fields}, books);
    for (const bool is_typed : {false, true})
      EXPECT_EQ(keys_of(s.answer(plain_ask_of("1984", is_typed))).at(0), "c/0");
    auto hybrid = plain_ask_of("1984");
    hybrid.mode = search_mode::hybrid;
    hybrid.vector = {1, 0};
    EXPECT_EQ(keys_of(s.answer(hybrid)).at(0), "c/0");
    EXPECT_THAT(s.find("1815"), ElementsAre("c/4", "c/3")) << "without such a text, the number is exact";
  }
}

TEST(a_value_that_is_no_word, a_query_for_an_unsearched_value_suggests_the_filter_that_finds_it) {
  store s;
  s.add_collection("c", {},
                   {R"({"title":"Emma","isbn":439023483,"net price":-2.5})", R"({"title":"Ivanhoe"})"});
  s.add_collection("d", {.prefix = {}, .fields = {"title"}},
                   {R"({"title":"Emma","code":"X \"1\"","year":1815})"});
  for (const auto* query : {"439023483", "0439023483", "0-439-02348-3", "Emma 439023483"})
    EXPECT_EQ(s.find(query).at(0), "c/0") << query;
  for (const auto& [query, filter] :
       {std::pair{"-2.5", R"("net price"=-2.5)"}, {"1815", "year=1815"}, {R"(X "1")", R"(code="X \"1\"")"}}) {
    EXPECT_THAT(s.answer(plain_ask_of(query)).warnings,
                ElementsAre(HasSubstr("the filter " + std::string{filter} + " finds it")));
    search_request filtering;
    filtering.filter = filter;
    EXPECT_EQ(s.answer(filtering).total, 1U) << filter;
    const key_ranges other{{"c/1"}};
    EXPECT_THAT(s.answer(plain_ask_of(query), &other).warnings, IsEmpty());
  }
  for (const auto* query : {"439023484", "Emma", "nothing", "000000"})
    EXPECT_THAT(s.answer(plain_ask_of(query)).warnings, IsEmpty()) << query;
}

TEST(a_filter_with_a_leading_zero, a_warning_names_the_stored_number_without_the_zero) {
  store s;
  s.add_collection("c", {}, {R"({"isbn":316015849})", R"({"isbn":"043965548X"})", R"({"isbn":"007"})"});
  search_request asked;
  asked.filter = "isbn=0316015849";
  EXPECT_THAT(s.answer(asked).warnings, ElementsAre(HasSubstr("has the number 316015849")));
  const key_ranges others{{"c/1", "c/2"}};
  EXPECT_THAT(s.answer(asked, &others).warnings, IsEmpty());
  for (const auto* filter : {"isbn=007", "isbn=008", "isbn=000"}) {
    asked.filter = filter;
    EXPECT_THAT(s.answer(asked).warnings, IsEmpty()) << filter;
  }
}

TEST(passages_of_a_hybrid_search, passages_are_ranked_by_matching_words_as_well_as_by_vectors) {
  model_store s;
  s.put_passages("a", "The root of a path. Set root_path here. A proxy.",
                 {{{0, 19}, {20, 39}, {40, 48}}, {1, 0, 4, 3, 3, 4}});
  const auto numbers = [&](search_request asked) {
    asked.syntax = search_syntax::plain;
    asked.passages = 3;
    std::vector<std::uint32_t> out;
    const auto found = s.answer(asked);
    for (const auto& one : found.hits.at(0).passages)
      out.push_back(one.number);
    return out;
  };
  auto asked = hybrid_ask_of("root_path", {1, 0});
  EXPECT_THAT(numbers(asked), ElementsAre(1, 0, 2));
  EXPECT_THAT(numbers(hybrid_ask_of("which gateway", {1, 0})), ElementsAre(0, 1, 2));
  asked.text_weight = 0;
  EXPECT_THAT(numbers(asked), ElementsAre(0, 1, 2));
  s.erase("a");
  s.put_passages("b", "Your application. Set root_path. An application. My application.",
                 {{{0, 17}, {18, 32}, {33, 48}, {49, 64}}, {1, 0, 20, 5, 1, 0, 1, 0}});
  EXPECT_EQ(numbers(hybrid_ask_of("root_path of the application", {1, 0})).at(0), 1U);
}

TEST(a_russian_beginning, a_typed_prefix_matches_with_and_without_the_dots_of_yo) {
  for (const auto* language : {"russian", "english"}) {
    store s;
    s.add_collection("c", {.prefix = {}, .language = language},
                     {R"("ёлка")", R"("перелёт")", R"("зеленый")"});
    for (const auto& [typed, key] :
         {std::pair{"ел", "c/0"}, {"ёл", "c/0"}, {"переле", "c/1"}, {"зелё", "c/2"}}) {
      const auto found = s.answer(plain_ask_of(typed, true));
      ASSERT_THAT(keys_of(found), ElementsAre(key)) << typed;
      EXPECT_EQ(marked_in(found.hits[0]).size(), 1U);
    }
  }
}

TEST(text_with_ruby, is_found_by_its_characters_and_by_its_reading) {
  store s;
  s.add_collection(
      "c", {.prefix = {}, .html = {"a"}},
      {R"x({"a":"<ruby>学<rt>がっ</rt>校<rt>こう</rt></ruby>へ行く"})x",
       R"x({"a":"<p><ruby>学<rp>(</rp><rt>がっ</rt><rp>)</rp></ruby><RUBY><rb>校<rt>こう</RUBY>へ行く</p>"})x"});
  for (const auto* query : {"\"学校へ\"", "\"がっこう\""})
    EXPECT_EQ(s.answer(text_ask_of(query)).total, 2U) << query;
  // The offsets of stored passages stay right.
  EXPECT_EQ(embeddable_text({"", s.values.at("c/0").json, media_type::json, {}}, {}, keys{"a"}),
            "学 がっ 校 こう へ行く");
}

TEST(a_point, latitude_and_longitude_may_be_two_fields_with_dotted_names) {
  store s;
  s.add_collection("c", {.prefix = {}, .geo = {"at", "shop.at"}},
                   {R"({"at.lat":1,"name":"x","at.lng":"2","at.name":"y"})",
                    R"({"at.lat":null,"at.lng":null})", R"({"at.lat":1})",
                    R"({"shop":[{"at.latitude":1,"at.lon":2}]})"});
  search_request asked;
  asked.near = geo_near{"at", 1, 2, 5};
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/0"));
  EXPECT_THAT(s.answer(asked).warnings, Contains(HasSubstr(R"(invalid point in "at": 1, such as "c/2")")));
  asked.near->field = "shop.at";
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/3"));
}

} // namespace
} // namespace troupe::search::engine_defaults_tests
