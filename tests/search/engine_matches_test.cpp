// Changes by filter: which values a catalog lists, and the transactions that are made of them.

#include "catalog_support.hpp"
#include "command/filter_change.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_matches_tests {
namespace {

using testing::HasSubstr;

struct matches : testing::Test, store {
  std::function<void()> before_write = [] {};
  std::int64_t clock_ms = 1'800'000'000'000; ///< 2027-01-15
  filter_progress progress;
  keys deleted;
  std::string warnings;
  filter_selection how;
  std::optional<key_ranges> readable;

  /// Begins with pages of two keys. Returns the refusal, if there is one.
  std::string erase_where(std::string filter, std::string prefix = "p/") {
    std::string refused;
    const auto list = [&](search_request asked) {
      if (asked.now_ms == 0) asked.now_ms = clock_ms;
      const auto page = search_in(index, asked, readable ? &*readable : nullptr);
      for (const auto& one : page.warnings)
        warnings += one;
      refused = page.detail;
      return page.code == search_outcome::ok ? std::optional{page} : std::nullopt;
    };
    const auto write = [&](const transaction& batch) {
      before_write();
      command_result out;
      out.succeeded = std::ranges::all_of(
          batch.compares, [&](const auto& c) { return values.at(c.key).revision.value == c.number; });
      for (const auto& one : out.succeeded ? batch.success : batch.failure)
        erase(deleted.emplace_back(std::get<delete_operation>(one).key));
      return out;
    };
    how.prefix = std::move(prefix);
    how.filter = std::move(filter);
    warnings.clear();
    filter_change run{.selected = how, .batch_keys = 2};
    while (!run.progress.done && run.step(list, write))
      progress = run.progress;
    return refused;
  }

  void add_shop() {
    add_collection(
        "p", {},
        {R"({"id":1,"zip":"10001","city":"New York","run":"a","shop":1,"on":true,"seen":1700000000})",
         R"({"id":2,"zip":"02101","city":"Boston","run":"b","shop":1,"on":false,"room":"küche"})"});
  }
  std::string warnings_of_search(std::string filter) const {
    search_request asked;
    asked.filter = std::move(filter);
    const auto found = answer(asked, readable ? &*readable : nullptr);
    return found.warnings.empty() ? "" : found.warnings.front();
  }
};

TEST_F(matches, matches_come_in_key_order_from_all_collections_and_ignore_pin_and_hide_rules) {
  change("b", {{.prefix = "p/b/", .rules = {{.query = "*", .pin = {"p/b/3"}, .hide = {"p/b/1"}}}}});
  for (const auto* key : {"q", "p/c", "p/b/3", "p/b/2", "p/b/1", "p/a", "o"})
    put(key, R"({"old":true})");
  put("p/b/0", "{}");
  put("p/d", "{}");
  EXPECT_EQ(erase_where("old=true"), "");
  EXPECT_EQ(deleted, (keys{"p/a", "p/b/1", "p/b/2", "p/b/3", "p/c"}));
}

TEST_F(matches, each_value_is_matched_with_the_settings_of_its_own_collection) {
  add_collection("de", {.prefix = {}, .fields = {"t"}, .language = "german", .html = {"t"}},
                 {R"({"t":"H&auml;user","u":"alt"})", R"({"t":"<p class='haus'>Hof"})", R"({"u":"Haus"})"});
  change("p", {{.prefix = "p/", .language = "english"}});
  put("p/1", R"({"t":"connection"})");
  put("p/2", R"({"t":"connected"})");
  how.strict = false;
  EXPECT_EQ(erase_where(R"("haus" -"alt")", "de/"), "");
  EXPECT_EQ(erase_where("connecti*"), "");
  EXPECT_EQ(deleted, (keys{"de/0", "p/1"}));
}

TEST_F(matches, a_filter_keeps_its_meaning_across_pages_when_time_passes_and_a_field_vanishes) {
  add_collection("p", {}, {R"({"a":1})", R"({"a":1})", R"({"t":"2027-01-01"})", R"({"t":"2027-01-14"})"});
  before_write = [&] { clock_ms *= 2; };
  EXPECT_EQ(erase_where("NOT (a is null) OR t<now-7d"), "");
  EXPECT_EQ(deleted, (keys{"p/0", "p/1", "p/2"}));
}

TEST_F(matches, a_match_that_is_overwritten_during_the_deletion_is_checked_again) {
  add_collection("p", {}, std::vector<std::string>(5, R"({"a":1})"));
  before_write = [&, first = true]() mutable {
    put("p/3", R"({"a":1})");
    if (!std::exchange(first, false)) return;
    put("p/0", R"({"a":2})");
    put("p/1", R"({"a":1,"b":1})");
  };
  EXPECT_EQ(erase_where("a=1"), "");
  EXPECT_EQ(deleted, (keys{"p/1", "p/2", "p/4"}));
  EXPECT_EQ(std::tuple(progress.matched, progress.changed, progress.conflicts), std::tuple(4U, 3U, 1U));
}

TEST_F(matches, an_empty_or_ambiguous_filter_is_refused_and_deletes_nothing) {
  const std::string word(70, 'x');
  how.strict = false;
  add_collection("p", {.prefix = {}, .fields = {"t"}}, {R"({"price":1,"u":"new","t":")" + word + "a\"}"});
  for (const auto* filter :
       {"", " ", "[]", "[[]]", "[\"\"]", "()", "-\"\"", "-prize=1", "-price", "-u:new", "price<",
        "price=1 t:\"\"", "price=1 -t:?", R"(["price=1", " "])", R"(["price=1", []])"})
    EXPECT_NE(erase_where(filter), "") << filter;
  EXPECT_THAT(erase_where("t:" + word + "b"), HasSubstr("first 64 bytes"));
  EXPECT_THAT(erase_where("price=1", ""), HasSubstr("needs a collection"));
  EXPECT_EQ(deleted, keys{});
  EXPECT_EQ(erase_where(R"([ "price>0" , ["price=2","price=3"]])"), "");
  EXPECT_EQ(erase_where("*"), "");
  EXPECT_EQ(deleted, keys{"p/0"});
}

using texts = std::map<std::string, std::string>;

TEST_F(matches, a_filter_with_a_likely_mistake_that_would_match_more_keys_is_refused) {
  for (const auto& [filter, advice] : texts{{R"(id NOT IN ["1"])", "write id=1"},
                                            {R"(id NOT IN [1, "2"])", "write id=2"},
                                            {R"(["id:!=\"1\""])", "write id=1"},
                                            {R"(-(shop=1 on="true"))", "write on=true"},
                                            {"-on:yes", "only booleans"},
                                            {"city NOT BETWEEN 1 AND 5", "only strings"},
                                            {"NOT id>2020-01-01", "before 1974"},
                                            {"NOT run>now-1d", "no time"},
                                            {"city!=New York", R"(city!="New York")"},
                                            {"(NOT city = new york) shop=1", R"(city="new york")"},
                                            {"run!= AND shop=1", "has no value"},
                                            {"run != or (shop=1)", "has no value"},
                                            {"run:!= AND shop=1", "has no value"},
                                            {"run!= AND NOT shop=2", "has no value"},
                                            {"run!= shop=1", "shop=1"},
                                            {"-run: AND shop=1", "lacks a value"},
                                            {R"(run!="a,b")", "IN ["}}) {
    how.strict = false;
    add_shop();
    EXPECT_THAT(erase_where(filter), HasSubstr(advice)) << filter;
  }
  EXPECT_EQ(deleted, keys{});
}

TEST_F(matches, a_strict_change_by_a_time_is_refused_if_a_number_in_its_range_is_unlikely_to_be_one) {
  how.strict = true;
  put("p/time", R"({"at":1750000000})");
  for (const std::string number : {"0", "2025", "20250601", "202506011200", "20200601120000"}) {
    put("p/odd", R"({"at":)" + number + "}");
    EXPECT_THAT(erase_where("at<2024-01-01"),
                testing::AnyOf(HasSubstr(number + " is none"), HasSubstr(number + " would be")));
    EXPECT_EQ(erase_where("at<2024-01-01", "p/t"), "");
  }
  EXPECT_EQ(deleted, keys{});
}

TEST_F(matches, a_whole_number_with_a_fraction_of_zero_is_compared_exactly) {
  put("p/even", R"({"id":9007199254740992})");
  put("p/odd", R"({"id":9007199254740993})");
  EXPECT_EQ(erase_where("id=9007199254740993.0"), "");
  EXPECT_EQ(deleted, keys{"p/odd"});
}

TEST_F(matches, a_correct_filter_that_resembles_a_mistake_is_accepted) {
  add_shop();
  how = {.filter = {}, .dry_run = true, .strict = false};
  for (const auto* filter :
       {"id!=null", "zip NOT IN [10001]", "NOT zip=10001", "zip!=10001", "NOT seen>2020-01-01", "NOT id='1'",
        R"(NOT (id=1 OR id="1"))", "-on:true", "run != OR", "run != OR AND shop=1", "run = OR shop=1",
        "run != env:prod", "NOT seen<now-1d", "-id:1", R"(city="Acme, Inc.")",
        R"(city NOT IN ["Acme, Inc."])", "city!=Paris shop=1"}) {
    EXPECT_EQ(erase_where(filter), "") << filter;
    EXPECT_EQ(warnings, "") << filter;
  }
  EXPECT_EQ(erase_where("unknown<now-30d", "p/empty/"), "");
}

TEST_F(matches, only_a_condition_without_a_negation_may_name_an_unknown_field) {
  add_shop();
  for (const auto* filter : {"run=a OR -cc=a", "run=a OR cc=null", "-(run=a OR cc=a)"})
    EXPECT_THAT(erase_where(filter), HasSubstr("no value has the field")) << filter;
  for (const auto* filter : {"cc=a", "cc=a OR bcc=a", "run=a cc=a", "(run=a OR run=b) cc=a"}) {
    EXPECT_EQ(erase_where(filter), "") << filter;
    EXPECT_THAT(warnings, HasSubstr("no value has the field")) << filter;
  }
  EXPECT_EQ(erase_where("shop=1 (run=a OR cc=a)"), "");
  EXPECT_THAT(warnings, HasSubstr(R"("cc")"));
  EXPECT_EQ(deleted, keys{"p/0"});
}

TEST_F(matches, a_filter_with_the_wrong_type_or_case_gets_a_warning_with_the_right_spelling) {
  add_shop();
  put("outside", R"({"room":"hall"})");
  for (const auto& [filter, advice] : texts{{R"(id IN ["1"])", "write id=1"},
                                            {"run!=1", R"(write run!="1")"},
                                            {"room=KÜCHE", R"(write room="küche")"}}) {
    EXPECT_EQ(erase_where(filter), "");
    EXPECT_THAT(warnings, HasSubstr(advice));
    EXPECT_THAT(warnings_of_search(filter), HasSubstr(advice));
  }
  EXPECT_THAT(warnings_of_search("run IN [a, B]"), HasSubstr("write run=b"));
  EXPECT_EQ(deleted, keys{});
}

TEST_F(matches, refusals_and_warnings_depend_only_on_readable_values_in_the_range) {
  put("p/1", R"({"id":1,"city":"Boston"})");
  put("q/1", R"({"id":"1","city":"New York"})");
  EXPECT_THAT(erase_where(R"(-id="1")"), HasSubstr("write id=1"));
  readable = key_ranges{{"p/"}};
  EXPECT_EQ(erase_where(R"(city!="new york" id=2)"), "");
  EXPECT_EQ(warnings_of_search(R"(city="new york")"), "");
  EXPECT_THAT(warnings_of_search(R"(id="1")"), HasSubstr("only numbers"));
}

TEST_F(matches, a_field_name_in_a_condition_is_never_searched_as_a_word) {
  add_collection("p", {},
                 {R"({"stock":0})", R"({"made":"china"})", R"({"stock":9,"returns":0,"note":"in stock"})",
                  R"({"note":"made in China"})"});
  how.strict = false;
  EXPECT_EQ(erase_where("stock: 0 OR made in (china)"), "");
  EXPECT_EQ(deleted, (keys{"p/0", "p/1"}));
}

TEST_F(matches, a_range_matches_an_array_only_if_one_element_is_within_both_bounds) {
  for (const auto& [filter, expected] :
       std::map<std::string, keys>{{"sizes 39 TO 41", {"p/1"}},
                                   {"39<=sizes<=41", {"p/1"}},
                                   {"sizes:[39..41, 50]", {"p/1", "p/2"}},
                                   {"sizes NOT BETWEEN 39 AND 41", {"p/0", "p/2"}},
                                   {"sizes>=39 sizes<=41", {"p/0", "p/1"}}}) {
    add_collection("p", {}, {R"({"sizes":[36,46]})", R"({"sizes":[36,40]})", R"({"sizes":50})"});
    how.strict = false;
    EXPECT_EQ(erase_where(filter), "");
    EXPECT_EQ(std::exchange(deleted, {}), expected) << filter;
  }
}

TEST_F(matches, a_list_in_a_filter_has_the_same_length_limit_as_in_a_search) {
  add_shop();
  std::string list = "id NOT IN [2";
  for (std::size_t i = 1; i < limits::search_list_max; ++i)
    list += "," + std::to_string(i + 2);
  EXPECT_THAT(erase_where(list + ",0]"), HasSubstr("at most"));
  EXPECT_EQ(erase_where(list + "]"), "");
  EXPECT_EQ(deleted, keys{"p/0"});
}

TEST_F(matches, a_filter_by_words_is_refused_by_default_and_otherwise_gets_a_warning) {
  add_collection("p", {}, {R"({"status":"expired"})", R"({"status":"not expired"})", "[1]"});
  how = {.filter = {}, .dry_run = true, .strict = false};
  EXPECT_EQ(erase_where("status:expired"), "");
  EXPECT_THAT(progress.warnings, testing::ElementsAre(HasSubstr("status=VALUE")));
  EXPECT_EQ(progress.first_keys, (keys{"p/0", "p/1"}));
  how = {};
  for (const auto* filter :
       {"status:expired", R"(-"expired")", "status: expired", "exp*", "status!=Expired", "status NOT IN []"})
    EXPECT_THAT(erase_where(filter), HasSubstr("--no-strict")) << filter;
  EXPECT_EQ(erase_where("-status=expired"), "");
  EXPECT_EQ(deleted, keys{"p/1"});
  EXPECT_EQ(progress.skipped, 1U);
}

TEST_F(matches, an_exclusion_that_excludes_nothing_gets_a_warning_and_is_refused_in_strict_mode) {
  put("p/1", R"({"run":1,"by":{"name":"a"}})");
  put("q/1", R"({"keep":true})");
  for (const bool strict : {false, true}) {
    how = {.filter = {}, .dry_run = true, .strict = strict};
    for (const auto* filter : {"run!=undefined", "run NOT IN []", "-keep=true", "-has:keep"}) {
      EXPECT_NE(erase_where(filter).empty(), strict) << filter;
      EXPECT_EQ(warnings.empty(), strict) << filter;
    }
    EXPECT_EQ(erase_where("by!=null OR -has:by"), "");
  }
}

TEST_F(matches, a_malformed_value_is_left_alone_with_a_warning) {
  put("p/kept", R"({"keep":1})");
  put("p/odd", R"({"keep":1,)");
  put("p/old", R"({"keep":0})");
  how.strict = false;
  EXPECT_EQ(erase_where("-keep>0"), "");
  EXPECT_THAT(warnings, HasSubstr("p/odd"));
  EXPECT_EQ(deleted, keys{"p/old"});
}

TEST_F(matches, a_filter_is_refused_unless_the_whole_range_is_indexed_with_its_current_settings) {
  auto narrow = plain_settings(2);
  narrow.scope.prefixes = {"p/"};
  index = catalog::make(narrow).value();
  put("p/c/1", "{}");
  EXPECT_THAT(erase_where("*", "p"), HasSubstr("leave out"));
  change("c", {{"p/c/"}});
  EXPECT_THAT(erase_where("*"), HasSubstr("rebuilt"));
  EXPECT_EQ(erase_where("*", "p/d"), "");
  change("c", {{"p/c/", false}});
  EXPECT_THAT(erase_where("*"), HasSubstr("c is not indexed"));
  change("c", std::nullopt);
  EXPECT_THAT(erase_where("*"), HasSubstr("rebuilt"));
  settle();
  EXPECT_EQ(erase_where("*"), "");
  EXPECT_EQ(deleted, keys{"p/c/1"});
}

} // namespace
} // namespace troupe::search::engine_matches_tests
