// Places, boosts, rules, parts of words, collation, facet queries and HTML: their edges, by example.

#include "catalog_support.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/words/html_text.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_options_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

keys status_warnings(const store& s, const key_ranges& readable = key_ranges{{""}}) {
  return list_collections(s.index, {}, readable, true).collections.at(0).warnings;
}

TEST(places, are_right_at_the_poles_and_the_date_line) {
  store s;
  s.add_collection("c", {.prefix = {}, .geo = {"at"}},
                   {R"({"at":{"lat":90,"lng":12}})", R"({"at":{"lat":89.99,"lng":-170}})",
                    R"({"at":{"lat":0,"lng":180}})", R"({"at":{"type":"Point","coordinates":[-179.99,0,5]}})",
                    R"({"at":{"lat":"0","lon":"179.99"}})", R"({"at":null})"});
  search_request asked;
  asked.near = geo_near{"at", 90, -100, 2'000};
  asked.sort = sort_by_distance;
  auto found = s.answer(asked);
  EXPECT_THAT(keys_of(found), ElementsAre("c/0", "c/1"));
  EXPECT_EQ(found.hits.at(0).distance, 0);
  EXPECT_NEAR(found.hits.at(1).distance.value(), 1'111.951, 0.002);
  EXPECT_THAT(found.warnings, IsEmpty());
  asked.near = geo_near{"", 0, -180, 2'000};
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/2", "c/3", "c/4"));
  asked.near->radius.reset();
  asked.descending = true;
  found = s.answer(asked);
  EXPECT_THAT(keys_of(found), ElementsAre("c/0", "c/1", "c/3", "c/4", "c/2", "c/5"));
  EXPECT_FALSE(found.hits.back().distance);

  const auto within = [&](geo_box box) {
    search_request boxed;
    boxed.box = std::move(box);
    return keys_of(s.answer(boxed));
  };
  EXPECT_THAT(within({"", -1, 179.995, 1, -179}), ElementsAre("c/2", "c/3"));
  EXPECT_THAT(within({"", -1, 179.995, 1, 181}), ElementsAre("c/2", "c/3"));
  EXPECT_THAT(within({"", 0, -180, 0, -179.99}), ElementsAre("c/2", "c/3"));
  EXPECT_THAT(within({"", 80, 100, 90, 101}), ElementsAre("c/0"));
  EXPECT_EQ(within({"", -90, -180, 90, 180}).size(), 5U);
}

TEST(places, invalid_points_are_reported_to_those_who_may_read_them) {
  store s;
  s.add_collection("c", {.prefix = {}, .geo = {"shop.at"}},
                   {R"({"shop":[{"at":{"lat":1,"lng":2}},{"at":[{"lat":3,"lng":4}]}]})",
                    R"({"shop":{"at":{"lat":91,"lng":0}}})", R"({"shop":{"at":"1 2"}})",
                    R"({"shop.at":[1,2]})", R"({"shop":{"at":{"lat":1}}})"});
  search_request asked;
  asked.near = geo_near{"shop.at", 3, 4, 0};
  const auto found = s.answer(asked);
  EXPECT_THAT(keys_of(found), ElementsAre("c/0"));
  const auto complaint = ElementsAre(HasSubstr(R"(invalid point in "shop.at": 4, such as "c/1")"));
  EXPECT_THAT(found.warnings, complaint);
  EXPECT_THAT(status_warnings(s), complaint);
  const key_ranges first{{"c/0"}};
  EXPECT_THAT(s.answer(asked, &first).warnings, IsEmpty());
  EXPECT_THAT(status_warnings(s, first), IsEmpty());
  asked.near->field = "at";
  EXPECT_EQ(search_in(s.index, asked).part, "near");
}

TEST(places, a_search_waits_until_the_points_are_indexed) {
  store s;
  s.add_collection("c", {}, {R"({"at":{"lat":1,"lng":2}})"});
  s.change("c", collection_settings{.prefix = "c/", .geo = {"at"}});
  auto asked = plain_ask_of("*");
  EXPECT_FALSE(lacks_values_for(s.index, asked, key_ranges{{""}}));
  asked.near = geo_near{"", 1, 2, 5};
  EXPECT_TRUE(lacks_values_for(s.index, asked, key_ranges{{""}}));
  s.settle();
  EXPECT_EQ(s.answer(asked).total, 1U);
}

store lamps(std::vector<query_rule> rules, keys boosts = {}) {
  store s;
  s.add_collection(
      "c", {.prefix = {}, .language = "english", .boosts = std::move(boosts), .rules = std::move(rules)},
      {R"({"t":"lamp","n":0,"kind":"a"})", R"({"t":"desk lamp","n":9,"kind":"a"})",
       R"({"t":"big floor lamp","n":99,"kind":"b"})", R"({"t":"candle","n":5,"kind":"b"})", R"({"t":"rug"})",
       R"({"t":"mat"})", R"({"t":"bed"})", R"({"t":"cup"})"});
  return s;
}

TEST(boosts, multiply_the_score_in_every_mode_and_are_explained) {
  const auto plain = lamps({});
  const auto s = lamps({}, {"n^10", "kind=(^2"});
  EXPECT_THAT(status_warnings(s), ElementsAre(HasSubstr("is not used")));
  for (auto asked : {plain_ask_of("lamp"), semantic_ask_of({1, 0}), hybrid_ask_of("lamp", {1, 0})}) {
    asked.explain = true;
    auto before = plain.answer(asked).hits;
    asked.boosts = {"kind=b^0.5"};
    const auto top = s.answer(asked).hits.at(0);
    ASSERT_EQ(top.key, "c/2");
    const auto same = *std::ranges::find(before, top.key, &search_hit::key);
    EXPECT_NEAR(top.score, same.score * 50, 1e-9);
    EXPECT_NEAR(top.explanation->text_score, same.explanation->text_score, 1e-9);
    EXPECT_THAT(top.explanation->boosts,
                ElementsAre(score_factor{"n^10", 100}, score_factor{"kind=b^0.5", 0.5}));
  }
  auto browsing = plain_ask_of("*");
  browsing.limit = 4;
  EXPECT_THAT(keys_of(s.answer(browsing)), ElementsAre("c/2", "c/1", "c/3", "c/0"));
  browsing.boosts = {"m^2"};
  EXPECT_THAT(s.answer(browsing).warnings, ElementsAre(HasSubstr("boost: no value has the field \"m\"")));
  browsing.boosts = {"kind^2"};
  EXPECT_THAT(s.answer(browsing).warnings, ElementsAre(HasSubstr("no value has a number in \"kind\"")));
  browsing.boosts = {"n<cheap^2"};
  EXPECT_EQ(search_in(s.index, browsing).part, "boost");
}

TEST(boosts, a_boost_does_not_change_which_hits_count_as_relevant) {
  auto s = lamps({}, {"n^10"});
  s.add_collection("d", {}, {});
  s.put("d/far", "{}", {0, 1});
  auto asked = semantic_ask_of({1, 0});
  asked.relevant = true;
  EXPECT_EQ(s.answer(asked).total, 8U);
}

TEST(rules, pin_and_hide_within_the_filter_and_the_permissions) {
  auto s = lamps({{"Lamps", false, {"c/3", "c/missing", "c/2", "c/3"}, {"c/0"}}, {"desk", true, {"c/4"}}});
  for (const bool merged : {false, true}) {
    if (merged) s.add_collection("d", {}, {R"({"t":"sofa"})"});
    auto asked = plain_ask_of("lamp");
    asked.facets = {{"kind"}};
    auto found = s.answer(asked);
    EXPECT_THAT(keys_of(found), ElementsAre("c/3", "c/2", "c/1"));
    EXPECT_EQ(found.total, 3U);
    EXPECT_THAT(found.facets.at(0).values, ElementsAre(facet_value{"b", 2}, facet_value{"a", 1}));
    EXPECT_TRUE(found.hits[1].pinned && found.hits[1].score > 0 && !found.hits[2].pinned);

    const auto with = [&](auto change, const key_ranges* readable = nullptr) {
      auto changed = asked;
      change(changed);
      return keys_of(s.answer(changed, readable));
    };
    EXPECT_THAT(with([](auto& r) { r.offset = r.limit = 1; }), ElementsAre("c/2"));
    EXPECT_THAT(with([](auto& r) { r.filter = "n>5"; }), ElementsAre("c/2", "c/1"));
    EXPECT_THAT(with([](auto& r) { r.distinct = "kind"; }), ElementsAre("c/3", "c/1"));
    EXPECT_THAT(with([](auto& r) { r.sort = "n"; }), ElementsAre("c/3", "c/1", "c/2"));
    EXPECT_THAT(with([](auto& r) { r.query = "a desk lamp"; }), ElementsAre("c/4", "c/1", "c/0", "c/2"));
    auto sorted = asked;
    sorted.sort = "n";
    EXPECT_TRUE(s.answer(sorted).hits.at(0).pinned);
    EXPECT_THAT(keys_of(s.answer(text_ask_of("lamp -desk"))), ElementsAre("c/3", "c/2"));
    const key_ranges some{{"c/0", "c/1", "c/2"}};
    EXPECT_THAT(with([](auto&) {}, &some), ElementsAre("c/2", "c/1"));
    for (const auto mode : {search_mode::semantic, search_mode::hybrid}) {
      const auto near = with([&](auto& r) {
        std::tie(r.mode, r.vector) = std::pair{mode, std::vector{1.F, 0.F}};
      });
      EXPECT_THAT(keys(near.begin(), near.begin() + 3), ElementsAre("c/3", "c/2", "c/1"));
      EXPECT_EQ(std::ranges::count(near, "c/0"), 0);
    }
  }
  const auto shown = list_collections(s.index, {"c"}, key_ranges{{"c/2"}}, false).collections.at(0);
  EXPECT_THAT(shown.settings.rules, ElementsAre(query_rule{"Lamps", false, {"c/2"}}));
}

TEST(rules, a_rule_matches_the_positive_words_of_a_query_and_its_pins_obey_the_conditions) {
  store s;
  s.add_collection("c",
                   {.prefix = {},
                    .synonyms = {"kettle, water boiler"},
                    .rules = {{"kettle", false, {"c/2"}, {"c/0"}}, {"*", false, {"c/3"}}}},
                   {R"({"t":"steel kettle","n":1})", R"({"t":"glass kettle","n":2})",
                    R"({"t":"copper pan","n":3})", R"({"t":"lid","n":4})"});
  const auto found = [&](const char* query) { return keys_of(s.answer(text_ask_of(query))); };
  for (const auto* query : {"kettle -tin", "kettle AND NOT tin", "kettle -(tin OR clay)", "t:kettle",
                            "kettle n<4", "has:n AND kettle", "\"kettle\""})
    EXPECT_THAT(found(query), ElementsAre("c/2", "c/1")) << query;
  for (const auto* query : {"kettle -copper", "kettle n<3", "kettle -n=3"})
    EXPECT_THAT(found(query), ElementsAre("c/1")) << query;
  EXPECT_THAT(found("* -(steel OR glass)"), ElementsAre("c/3", "c/2"));
  EXPECT_THAT(found("n<2"), ElementsAre("c/0"));
  EXPECT_TRUE(s.find("!!").empty());
  EXPECT_TRUE(found("??? -kettle").empty());
}

TEST(rules, a_rule_without_words_never_applies_and_gets_a_warning) {
  store s;
  s.add_collection("c", {.prefix = {}, .rules = {{"!!!", false, {}, {"c/0"}}, {"-", true, {}, {"c/1"}}}},
                   {R"({"t":"kettle"})", R"({"t":"pan"})"});
  EXPECT_THAT(s.find("*"), ElementsAre("c/0", "c/1"));
  EXPECT_THAT(status_warnings(s), ElementsAre(HasSubstr("\"!!!\" has no words"), HasSubstr("\"-\"")));
}

TEST(infix, the_plural_of_a_short_word_finds_the_words_that_end_with_it) {
  store s;
  s.add_collection("a", {.prefix = {}, .language = "english", .infix = {"t"}},
                   {R"({"t":"toolbox"})", R"({"t":"boxer"})", R"({"t":"postboxes"})"});
  EXPECT_THAT(s.find("boxes", "a"), UnorderedElementsAre("a/0", "a/2"));
  s.add_collection("b", {.prefix = {}, .language = "german", .infix = {"t"}}, {R"({"t":"Fahrrad"})"});
  EXPECT_THAT(s.find("räder", "b"), ElementsAre("b/0"));
}

TEST(infix, finds_the_other_forms_and_spellings_of_a_part) {
  store s;
  s.add_collection("a", {.prefix = {}, .language = "english", .infix = {"t"}},
                   {R"({"t":"strawberry"})", R"({"t":"blueberries"})", R"({"t":"aberration"})"});
  for (const auto* query : {"berry", "berries"})
    EXPECT_THAT(s.find(query, "a"), UnorderedElementsAre("a/0", "a/1")) << query;
  s.add_collection("b", {.prefix = {}, .language = "turkish", .infix = {"t"}}, {R"({"t":"KAHVEMAKİNESİ"})"});
  EXPECT_THAT(s.find("MAKINE", "b"), ElementsAre("b/0"));
}

TEST(infix, finds_parts_of_words_only_in_the_chosen_fields) {
  store s;
  s.add_collection("c", {.prefix = {}, .language = "german", .infix = {"name", "sku"}},
                   {R"({"name":"Fußballtrikot"})", R"({"name":"rotes Trikot"})", R"({"note":"Radtrikot"})",
                    R"({"sku":"AB-1234-XY"})", R"({"sku":"AB1234XZ"})", R"({"sku":"1234-AB-XY"})"});
  const auto found = s.answer(plain_ask_of("trikot"));
  EXPECT_THAT(keys_of(found), ElementsAre("c/1", "c/0"));
  EXPECT_THAT(marked_in(found.hits.at(1)), ElementsAre("Fußballtrikot"));
  EXPECT_THAT(s.find("trikots"), ElementsAre("c/1", "c/0"));
  for (const auto* query : {"234-x", "234x"})
    EXPECT_THAT(s.find(query), UnorderedElementsAre("c/3", "c/4")) << query;
  s.add_collection("e", {.prefix = {}, .language = "english", .infix = {"name"}},
                   {R"({"name":"watering can"})", R"({"name":"water bottle"})"});
  EXPECT_THAT(s.find("ring", "e"), ElementsAre("e/0"));
  auto narrowed = plain_ask_of("trikot");
  narrowed.fields = {"note"};
  EXPECT_EQ(s.answer(narrowed).total, 0U);
}

TEST(collation, a_sort_over_several_collections_uses_one_collation) {
  store s;
  s.add_collection("a", {.prefix = {}, .collation = "en"}, {R"({"t":"Zebra"})", R"({"t":"Éclair"})"});
  s.add_collection("b", {}, {R"({"t":"apple"})", R"({"t":"Ärger"})"});
  search_request asked;
  asked.sort = "t";
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("b/0", "b/1", "a/1", "a/0"));
  asked.collation = "sv_SE";
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("b/0", "a/1", "a/0", "b/1"));
  asked.collation = "xx";
  EXPECT_EQ(search_in(s.index, asked).part, "collation");
}

TEST(facet_query, lists_values_by_the_beginnings_of_their_words) {
  store s;
  s.add_collection(
      "a", {.prefix = {}, .language = "english"},
      {R"({"b":"Café Müller"})", R"({"b":["Old Cafes","C++"]})", R"({"b":1200})", R"({"b":"Decaf"})"});
  s.add_collection("b", {.prefix = {}, .language = "english"}, {R"({"b":"Old Cafes"})"});
  const auto listed = [&](const std::string& typed, const key_ranges* readable = nullptr) {
    search_request asked;
    asked.facets = {{"b", 10, typed}};
    keys values;
    const auto found = s.answer(asked, readable);
    for (const auto& one : found.facets.at(0).values)
      values.push_back(one.value + " " + std::to_string(one.count));
    return values;
  };
  EXPECT_THAT(listed("CAF"), ElementsAre("Old Cafes 2", "Café Müller 1"));
  EXPECT_THAT(listed("mul cafes"), ElementsAre("Café Müller 1"));
  EXPECT_THAT(listed("oldc"), ElementsAre("Old Cafes 2"));
  EXPECT_THAT(listed("12"), ElementsAre("1200 1"));
  EXPECT_THAT(listed("++"), ElementsAre("C++ 1"));
  const key_ranges only_b{{"b/"}};
  EXPECT_THAT(listed("caf", &only_b), ElementsAre("Old Cafes 1"));
}

TEST(html, markup_is_neither_indexed_nor_embedded) {
  const std::string json = R"({"body":"<p class=\"lamp\">Caf&eacute; <b>so</b>fa</p>","note":"<b>"})";
  store s;
  s.add_collection("c", {}, {json});
  EXPECT_THAT(s.find("lamp"), ElementsAre("c/0"));
  s.change("c", collection_settings{.prefix = "c/", .html = {"body"}});
  s.settle();
  EXPECT_THAT(s.find("lamp"), IsEmpty());
  EXPECT_EQ(s.answer(plain_ask_of("sofa")).hits.at(0).highlights.at(0).text, "Café sofa");
  EXPECT_EQ(embeddable_text({"", json, media_type::json, {}}, {}, keys{"body"}), "Café sofa. <b>");
}

TEST(html, text_is_what_a_browser_shows) {
  for (const auto& [html, text] : {
           std::pair{"<h1>a</h1><p>b<br/>c</p>\n <li>d", "a b c d"},
           {"1 < 2 & 3<4 R&D &unknown; &#; <", "1 < 2 & 3<4 R&D &unknown; &#; <"},
           {"&lt;b&gt;&nbsp;&#233;&#xE9;&#146;&#0;&#99999999999;&amp;amp;", "<b> éé’\uFFFD\uFFFD&amp;"},
           {"<a title='a > b' href=x?y=1>c</a><img alt=\">\">d", "c d"},
           {"a<SCRIPT>if (a</b) '<p>'</script>b<style>p{}</style ><script src='x'/>c", "a b c"},
           {"<!DOCTYPE html><?xml?>a<!-- <p>b --><!-->c<![CDATA[<d>]]>", "ac<d>"},
           {"a<p title=\"never closed>b", "a"},
           {"a<script>b", "a"},
       })
    EXPECT_EQ(text_of_html(html), text) << html;
}

} // namespace
} // namespace troupe::search::engine_options_tests
