// What filters mean beyond the comparisons, which engine_evaluator_test.cpp checks.

#include "catalog_support.hpp"
#include "command/facet_text.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_filter_meaning_tests {
namespace {

using testing::HasSubstr;

struct filter_meaning : testing::Test, store {
  search_result searched(std::string filter) const {
    search_request asked;
    asked.filter = std::move(filter);
    asked.limit = 1'000;
    return search_in(index, asked, nullptr);
  }
  search_result listed_for_change(std::string filter, bool strict = false) const {
    search_request asked;
    asked.strict = strict;
    asked.filter = std::move(filter);
    asked.query = "*";
    asked.prefix = "p/";
    asked.limit = 1'000;
    asked.matches_from = "";
    search_result all;
    do {
      auto page = search_in(index, asked, nullptr);
      if (page.code != search_outcome::ok) return page;
      all.hits.insert(all.hits.end(), page.hits.begin(), page.hits.end());
      asked.matches_from = page.cursor;
    } while (!asked.matches_from->empty());
    return all;
  }
  /// Returns each entry of the facet as its filter and its count.
  keys facet_of_v(std::string prefix, std::string distinct = {}) const {
    search_request asked;
    asked.prefix = std::move(prefix);
    asked.distinct = std::move(distinct);
    asked.facets = {{"v"}};
    keys out;
    const auto found = answer(asked);
    for (const auto& one : found.facets.at(0).values)
      out.push_back(filter_text("v", one) + " " + std::to_string(one.count));
    return out;
  }
};

TEST_F(filter_meaning, a_facet_counts_the_values_together_that_one_filter_finds) {
  add_collection("p", {},
                 {R"({"v":7,"g":1})", R"({"v":"7","g":1})", R"({"v":[7,"7","7.0"]})",
                  R"({"v":["8","true",true]})", R"({"v":["Zu\u0308rich","Z\u00FCrich"]})",
                  R"({"v":"Zu\u0308rich"})"});
  add_collection("q", {}, {R"({"v":8})", R"({"v":"7"})"});
  const std::string city = "v=\"Z\u00FCrich\" 2";
  EXPECT_EQ(facet_of_v("p/"), (keys{"v=7 3", city, "v=true 1", R"(v="7.0" 1)", R"(v="8" 1)"}));
  EXPECT_EQ(facet_of_v("p/", "g").front(), "v=7 2");
  EXPECT_EQ(facet_of_v(""), (keys{"v=7 4", "v=8 2", city, "v=true 1", R"(v="7.0" 1)"}));
}

TEST_F(filter_meaning, words_in_a_field_that_is_not_searched_are_refused_where_values_have_it) {
  add_collection("p", {.prefix = {}, .fields = {"name^2"}}, {R"({"name":"acme","brand":"acme"})"});
  for (const auto* filter : {"-brand:acme", "name:x OR brand:(a OR b)", R"(["brand: acme"])"}) {
    EXPECT_THAT(searched(filter).detail, HasSubstr("brand=VALUE")) << filter;
    EXPECT_THAT(listed_for_change(filter).detail, HasSubstr("brand=VALUE")) << filter;
  }
  for (const auto* filter : {"name:acme", "has:brand", "new:true", "price:[1..5]", "at=12:30", "brand:=acme"})
    EXPECT_EQ(searched(filter).detail, "") << filter;
  search_request asked;
  asked.query = "* -brand:acme";
  asked.syntax = search_syntax::query;
  EXPECT_EQ(search_in(index, asked, nullptr).part, "q");
  asked.prefix = "other/";
  EXPECT_EQ(search_in(index, asked, nullptr).code, search_outcome::ok);
}

TEST_F(filter_meaning, the_fields_of_an_unrelated_collection_refuse_no_search) {
  add_collection("p", {.prefix = {}, .fields = {"name"}}, {R"({"name":"lamp"})"});
  put("books/1", R"({"title":"The quick fox"})");
  EXPECT_EQ(keys_of(searched("title:fox")), keys{"books/1"});
  EXPECT_EQ(keys_of(searched("-title:fox")), keys{"p/0"});
}

TEST_F(filter_meaning, a_change_is_refused_for_a_missing_field_only_if_that_could_widen_it) {
  add_collection("p", {}, {R"({"n":1,"tags":[]})", R"({"n":2,"tags":[],"note":null})"});
  const auto purge = listed_for_change("deleted_at<now-30d");
  EXPECT_EQ(std::pair(purge.code, purge.hits.size()), std::pair(search_outcome::ok, 0UZ)) << purge.detail;
  EXPECT_EQ(keys_of(listed_for_change("-tags=keep -has:note")), (keys{"p/0", "p/1"}));
  for (const auto* misspelt : {"-tag=keep", "n=1 NOT tgas=keep", "-has:notes"})
    EXPECT_EQ(listed_for_change(misspelt).code, search_outcome::bad_request) << misspelt;
}

TEST_F(filter_meaning, an_empty_field_excuses_no_misspelling_of_one_with_values) {
  add_collection("p", {}, {R"({"tags":["keep"]})", R"({"tags":["x"],"tag":null,"Tags":{}})"});
  for (const auto* misspelt : {"-tag=keep", "-Tags=keep"})
    EXPECT_THAT(listed_for_change(misspelt, true).detail, HasSubstr(R"(did you mean "tags")")) << misspelt;
}

TEST_F(filter_meaning,
       a_date_of_1970_in_milliseconds_puts_the_unit_in_doubt_and_a_number_for_never_does_not) {
  add_collection(
      "p", {},
      {R"({"born":2678400000,"end":9223372036854775807})", R"({"born":1104537600000,"end":1104537600000})"});
  EXPECT_THAT(listed_for_change("born>2020-01-01").detail, HasSubstr("in doubt"));
  EXPECT_EQ(keys_of(searched("end>2020-01-01")), keys{"p/0"});
}

TEST_F(filter_meaning, a_string_that_is_a_number_boosts_as_that_number) {
  add_collection("p", {.prefix = {}, .boosts = {"sold^2"}},
                 {R"({"t":"milk","sold":5})", R"({"t":"milk","sold":"900.5"})", R"({"t":"milk","sold":70})"});
  EXPECT_EQ(find("milk", "p"), (keys{"p/1", "p/2", "p/0"}));
}

TEST_F(filter_meaning, no_space_or_sign_beside_a_word_hides_it) {
  std::vector<std::string> values;
  for (const std::string space : {"", " ", "\u00A0", "\u202F", "\u2007", "\u2009", "\u3000"})
    for (const auto* sign : {"?", "!", ":", ";", "\u00BB", "\uFF1F", "\u20AC", "%", "\u2026"})
      values.push_back(R"({"t":"votre)" + (space.empty() ? " " : space) + "facture" + space + sign + R"("})");
  add_collection("p", {}, values);
  EXPECT_EQ(searched(R"(t:facture t:votre)").total, values.size());
}

TEST_F(filter_meaning, a_phone_number_is_found_however_its_digits_are_grouped) {
  add_collection("p", {.prefix = {}, .fields = {"phone"}},
                 {R"x({"phone":"(202) 555-0177"})x", R"x({"phone":"+1 (202) 555 0177"})x",
                  R"({"phone":"202 / 5550177"})", R"({"phone":"202.555.0177"})",
                  R"({"phone":"202-555-0178"})"});
  EXPECT_THAT(find("2025550177", "p"), testing::UnorderedElementsAre("p/0", "p/1", "p/2", "p/3"));
  put("other", R"x({"phone":"(404) 555-0199"})x");
  EXPECT_EQ(find("4045550199", ""), keys{"other"});
}

TEST_F(filter_meaning, a_stored_boost_may_have_what_a_filter_refuses) {
  add_collection("p", {.prefix = {}, .boosts = {"(fresh OR tag=a,b)^3"}},
                 {R"({"t":"oat milk"})", R"({"t":"fresh oat milk"})", R"({"t":"oat milk","tag":"a,b"})"});
  EXPECT_EQ(find("milk", "p").back(), "p/0");
}

} // namespace
} // namespace troupe::search::engine_filter_meaning_tests
