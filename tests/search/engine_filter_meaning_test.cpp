// A filter has one meaning, whether it belongs to a search, a watch or a change.

#include "catalog_support.hpp"
#include "command/facet_text.hpp"
#include "search/engine/watch_filters.hpp"
#include "tests/rounds.hpp"

#include <gmock/gmock.h>

#include <random>

namespace troupe::search::engine_filter_meaning_tests {
namespace {

using testing::HasSubstr;

/// One element of a field, with what a plain evaluator has to know of it.
struct element {
  std::string json;
  std::optional<double> number = {};
  std::optional<std::string> text = {};       ///< in NFC
  std::optional<double> spelt_number = {};    ///< what the text is as a number
  std::optional<std::int64_t> unix_time = {}; ///< in seconds; a small number is a time of 1970
};

const std::vector<element> elements{
    {.json = "36", .number = 36, .unix_time = 36},
    {.json = "40", .number = 40, .unix_time = 40},
    {.json = "46.0", .number = 46, .unix_time = 46},
    {.json = "1717243200", .number = 1717243200, .unix_time = 1717243200},
    {.json = "1717243201000", .number = 1717243201000, .unix_time = 1717243201},
    {.json = R"("40")", .text = "40", .spelt_number = 40},
    {.json = R"("046")", .text = "046", .spelt_number = 46},
    {.json = R"("n/a")", .text = "n/a"},
    {.json = R"("keep")", .text = "keep"},
    {.json = R"("Zu\u0308rich")", .text = "Z\u00FCrich"},
    {.json = R"("Z\u00FCrich")", .text = "Z\u00FCrich"},
    {.json = R"("2024-06-01T14:00:00+02:00[Europe/Paris]")", .text = "a time", .unix_time = 1717243200},
    {.json = R"("2024-06-02")", .text = "a day", .unix_time = 1717286400},
    {.json = '"' + std::string(300, 'x') + '"', .text = "a long string"},
    {.json = '"' + std::string(300, 'x') + "y\"", .text = "another long string"},
    {.json = "true"},
    {.json = "false"},
    {.json = R"("true")", .text = "true"}};

using record = std::vector<element>;
using element_test = std::function<bool(const element&)>;

struct condition {
  std::string text;
  std::function<bool(const record&)> holds;
};

condition some(std::string text, const element_test& fits) {
  return {std::move(text), [=](const record& all) { return std::ranges::any_of(all, fits); }};
}

std::vector<condition> all_conditions() {
  std::vector<condition> out;
  const auto add_equality = [&](const std::string& value, const element_test& equals,
                                const element_test& is_comparable) {
    out.push_back(some("v=" + value, equals));
    out.push_back(some("v IN [a, b, c, d, e, f, g, h, " + value + "]", equals));
    out.push_back({"v!=" + value, [=](const record& all) {
                     return std::ranges::any_of(all, is_comparable) && std::ranges::none_of(all, equals);
                   }});
  };
  const auto is_text = [](const element& e) { return e.text.has_value(); };
  add_equality(
      "keep", [](auto& e) { return e.text == "keep"; }, is_text);
  add_equality(
      "Zu\u0308rich", [](auto& e) { return e.text == "Z\u00FCrich"; }, is_text);
  add_equality(
      std::string(300, 'x'), [](auto& e) { return e.text == "a long string"; }, is_text);
  add_equality(R"("40")", [](auto& e) { return e.text == "40"; }, is_text);
  add_equality(
      "40", [](auto& e) { return e.number == 40 || e.text == "40"; },
      [](auto& e) { return e.number || e.spelt_number; });
  add_equality(
      "true", [](auto& e) { return e.json == "true" || e.text == "true"; },
      [](auto& e) { return e.json == "false"; });
  add_equality(
      "2024-06-01T12:00:00Z", [](auto& e) { return e.unix_time == 1717243200; },
      [](auto& e) { return e.number || e.text; });
  out.push_back(some("v 39 TO 41", [](auto& e) { return e.number >= 39 && e.number <= 41; }));
  out.push_back(some("36<v<46", [](auto& e) { return e.number > 36 && e.number < 46; }));
  out.push_back(some("v>=39", [](auto& e) { return e.number >= 39; }));
  out.push_back(some("v>2024-06-01T12:00:00Z", [](auto& e) { return e.unix_time > 1717243200; }));
  out.push_back(some("v:[2024-06-01T12:00:01Z TO 2024-06-01T13:00:00Z]",
                     [](auto& e) { return e.unix_time == 1717243201; }));
  return out;
}

struct filter_meaning : testing::Test, store {
  search_result searched(std::string filter) const {
    search_request asked;
    asked.filter = std::move(filter);
    asked.limit = 1'000;
    return search_in(index, asked, nullptr);
  }
  search_result listed_for_change(std::string filter) const {
    search_request asked;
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
  keys watched(std::string text) {
    auto filter = watch.parse(std::move(text)).value();
    keys out;
    for (const auto& [key, stored] : values) {
      key_value one;
      one.key = key;
      one.value = blob{stored.json};
      one.type = media_type::json;
      one.mod_revision = stored.revision;
      if (watch.matches(filter, one)) out.push_back(key);
    }
    return out;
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

  watch_filters watch{*plain_settings(0).text};
};

TEST_F(filter_meaning, searches_watches_and_changes_agree_with_a_plain_evaluator) {
  std::mt19937 random{1};
  std::map<std::string, record> records;
  const auto repeated = [](std::string_view text, int count) {
    std::string out;
    while (count-- > 0)
      out += text;
    return out;
  };
  std::string many_fields;
  for (int i = 0; i < 1'100; ++i)
    many_fields += "\"f" + std::to_string(i) + "\":0,";
  for (int i = 100; i < 250; ++i) {
    const auto key = "p/" + std::to_string(i);
    std::string listed;
    for (auto count = i % 10 == 0 ? 2 : random() % 4; count > 0; --count)
      listed +=
          (listed.empty() ? "" : ",") + records[key].emplace_back(elements[random() % elements.size()]).json;
    // A few records are deep, or have much in front of the field.
    if (i == 120) listed.insert(0, 100, '[').append(100, ']');
    const auto before = i == 110   ? R"("pad":[)" + repeated("0,", 66'000) + "0],"
                        : i == 130 ? many_fields
                        : i == 140 ? R"("pad":")" + std::string(1 << 20, ' ') + "\","
                                   : "";
    if (records[key].size() != 1 || i <= 120) listed.insert(0, "[").append("]");
    put(key, ("{" + before).append(R"("v":)").append(listed).append("}"));
  }
  auto conditions = all_conditions();
  for (const auto single = conditions; const auto& a : single) {
    const auto& b = single[random() % single.size()];
    conditions.push_back({"NOT " + a.text, [=](auto& all) { return !a.holds(all); }});
    conditions.push_back({a.text + " OR " + b.text, [=](auto& all) { return a.holds(all) || b.holds(all); }});
    conditions.push_back(
        {a.text + " -(" + b.text + ")", [=](auto& all) { return a.holds(all) && !b.holds(all); }});
  }
  std::ranges::shuffle(conditions, random);
  conditions.resize(rounds(conditions.size()));
  for (const auto& [filter, holds] : conditions) {
    keys expected;
    for (const auto& [key, all] : records)
      if (holds(all)) expected.push_back(key);
    EXPECT_EQ(keys_of(searched(filter)), expected) << filter;
    EXPECT_EQ(watched(filter), expected) << filter;
    EXPECT_EQ(keys_of(listed_for_change(filter)), expected) << filter;
  }
}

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

TEST_F(filter_meaning, words_in_a_field_that_is_not_searched_are_refused_even_without_values) {
  add_collection("p", {.prefix = {}, .fields = {"name^2"}}, {});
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

TEST_F(filter_meaning, a_stored_boost_may_have_what_a_filter_refuses) {
  add_collection("p", {.prefix = {}, .boosts = {"(fresh OR tag=a,b)^3"}},
                 {R"({"t":"oat milk"})", R"({"t":"fresh oat milk"})", R"({"t":"oat milk","tag":"a,b"})"});
  EXPECT_EQ(find("milk", "p").back(), "p/0");
}

} // namespace
} // namespace troupe::search::engine_filter_meaning_tests
