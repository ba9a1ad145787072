// Conditions on one element of an array, and the order of strings.

#include "catalog_support.hpp"
#include "search/engine/value_filter.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_elements_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

search_request filtering(std::string filter) {
  search_request asked;
  asked.query = "*";
  asked.filter = std::move(filter);
  asked.limit = 1'000;
  return asked;
}

search_request changing(std::string filter, bool strict = true) {
  auto asked = filtering(std::move(filter));
  asked.prefix = "t/";
  asked.matches_from = "";
  asked.strict = strict;
  return asked;
}

store with_records(const std::vector<std::string>& records, const collection_settings& settings = {}) {
  store s;
  s.add_collection("t", settings, records);
  return s;
}

/// Returns the numbers of the records that pass, and checks that a change and a watch take the same ones.
std::vector<int> passing(const store& s, const std::string& filter) {
  const auto found = keys_of(s.answer(filtering(filter)));
  EXPECT_EQ(keys_of(s.answer(changing(filter, false))), found) << filter;
  value_filter alone{plain_settings().text.value()};
  const auto tree = alone.parse(filter).value();
  std::vector<int> numbers;
  for (const auto& [key, v] : s.values) {
    key_value value;
    value.key = key;
    value.value = blob{v.json};
    value.type = media_type::json;
    value.mod_revision = v.revision;
    const bool is_found = std::ranges::contains(found, key);
    EXPECT_EQ(alone.matches(tree, value, s.table.of_key(key)->settings), is_found) << filter << " " << key;
    if (is_found) numbers.push_back(std::stoi(key.substr(2)));
  }
  std::ranges::sort(numbers);
  return numbers;
}

const std::vector<std::string> tickets{
    R"({"c":[{"by":"ada","hidden":false,"text":"red fox"},{"by":"bo","hidden":true,"text":"blue fox"}]})",
    R"({"c":[{"by":"bo"},{"by":"ada","hidden":true,"text":"a } b"}]})",
    R"({"c":{"by":"ada","hidden":true}})",
    R"({"c":[{},7,null],"other":{"by":"ada","hidden":true}})",
    R"({"c.by":"ada","c.hidden":true})",
    R"({"\u0063":[[{"b\u0079":"ada","hidden":true}]]})"};

TEST(element_conditions, need_one_object_that_meets_all_of_them_however_it_is_stored) {
  const auto s = with_records(tickets);
  EXPECT_THAT(passing(s, "c.by=ada c.hidden=true"), ElementsAre(0, 1, 2, 4, 5));
  EXPECT_THAT(passing(s, "c.{by=ada hidden=true}"), ElementsAre(1, 2, 4, 5));
  EXPECT_THAT(passing(s, "-c.{by=ada hidden=true}"), ElementsAre(0, 3));
  EXPECT_THAT(passing(s, "c.{by!=ada}"), ElementsAre(0, 1));
  EXPECT_THAT(passing(s, "c.{-has:hidden}"), ElementsAre(1, 3));
}

TEST(element_conditions, take_words_and_the_other_spellings) {
  const auto s = with_records(tickets);
  for (const auto* filter :
       {"c.{by:=bo && hidden:true}", "c.{ by = 'bo' and hidden IS TRUE }", R"("c".{by=bo "hidden"=true})",
        "c.{by IN [bo, cy] text:blue}", R"(c.{"blue fox" -by=ada})", "!c.{by=ada hidden=true} has:c.by",
        R"(["c.{by=bo hidden=true}"])", "c.{text:blu* (by=cy OR by=bo)}"})
    EXPECT_THAT(passing(s, filter), ElementsAre(0)) << filter;
  EXPECT_THAT(passing(s, "c.{by=ada text:blue}"), IsEmpty());
  EXPECT_THAT(passing(s, R"(c.{text="a } b" by=ada})"), ElementsAre(1));
  EXPECT_THAT(passing(s, "c.{text='a } b' by=ada}"), ElementsAre(1));
  EXPECT_THAT(keys_of(s.answer(text_ask_of("fox c.{-by=ada hidden=true}"))), ElementsAre("t/0"));
  EXPECT_EQ(s.answer(text_ask_of("red.{fox}")).total, 1U)
      << "Without a condition, these are words of a query.";
}

TEST(element_conditions, read_the_html_of_their_collection_and_long_strings) {
  const std::string long_text(300, 'x');
  const auto s = with_records({R"({"c":[{"n":1,"body":"<b>bold</b>"},{"n":2,"body":"b"}]})",
                               R"({"c":[{"n":1,"body":")" + long_text + R"("},{"n":2,"body":"y"}]})"},
                              {.prefix = {}, .html = {"c.body"}});
  EXPECT_THAT(passing(s, "c.{n=1 body:b}"), IsEmpty());
  EXPECT_THAT(passing(s, "c.{n=1 body=" + long_text + "}"), ElementsAre(1));
  EXPECT_THAT(passing(s, "c.{n=2 body=" + long_text + "}"), IsEmpty());
}

TEST(element_conditions, that_are_malformed_are_refused_with_their_cause) {
  const auto s = with_records(tickets, {.prefix = {}, .fields = {"c.text"}});
  const auto nested = [](int depth) {
    std::string filter = "x=1";
    for (; depth > 0; --depth)
      filter.insert(0, "c.{").append("}");
    return filter;
  };
  for (const auto& [filter, cause] : std::vector<std::pair<std::string, std::string>>{
           {"c.{by=ada", "never closed"},
           {R"(c.{by="ada})", "never closed"},
           {"c:{by=ada}", "a dot before its brace"},
           {R"(-c:{ by="ada" hidden=true })", "a dot before its brace"},
           {"c{by=ada}", "a dot before its brace"},
           {"c.{}", "nothing inside these braces"},
           {"c.{by=}", "needs a value"},
           {"c.{(by=ada} hidden=true)", "never closed"},
           {"(c.{by=ada) hidden=true}", "closes nothing"},
           {"c.{by:ada hidden=true}", R"(does not search the words of "c.by")"},
           {nested(9), "at most 8"}})
    EXPECT_THAT(search_in(s.index, filtering(filter)).detail, HasSubstr(cause)) << filter;
  EXPECT_THAT(s.answer(filtering("c.{by=ada hiden=true}")).warnings,
              ElementsAre(HasSubstr(R"(did you mean "c.hidden")")));
  EXPECT_THAT(search_in(s.index, changing("-c.{by=ada hiden=true}")).detail,
              HasSubstr("no value has the field"));
}

/// A random tree of objects, and conditions on it that a plain evaluator decides.
class element_model : public testing::Test {
protected:
  struct object {
    std::array<std::optional<int>, 2> numbers;
    std::vector<object> inner;

    std::string json() const {
      std::string out = R"({"e":[)";
      for (const auto& one : inner)
        out += (&one == &inner.front() ? "" : ",") + one.json();
      out += ']';
      for (std::size_t i = 0; i < numbers.size(); ++i)
        if (numbers[i]) out += ",\"n" + std::to_string(i) + "\":" + std::to_string(*numbers[i]);
      return out + '}';
    }
  };
  struct condition {
    std::string text;
    std::function<bool(const object&)> holds;
  };

  int below(int end) { return static_cast<int>(dice_() % static_cast<unsigned>(end)); }
  object random_object(int depth) {
    object made;
    for (auto& number : made.numbers)
      if (below(4) != 0) number = below(4);
    for (int n = depth > 0 ? below(4) : 0; n > 0; --n)
      made.inner.push_back(random_object(depth - 1));
    return made;
  }
  condition comparison() {
    const auto field = static_cast<std::size_t>(below(2));
    const int value = below(4);
    const auto sign = static_cast<std::size_t>(below(3));
    return {"n" + std::to_string(field) + std::array{"=", "!=", "<"}[sign] + std::to_string(value),
            [=](const object& o) {
              const auto n = o.numbers[field];
              return n && std::array{*n == value, *n != value, *n < value}[sign];
            }};
  }
  condition element(int depth) {
    const auto inside = random_condition(depth - 1, 2);
    return {"e.{" + inside.text + "}",
            [=](const object& o) { return std::ranges::any_of(o.inner, inside.holds); }};
  }
  condition random_condition(int depth, int size) {
    const int kind = below(size > 0 ? 6 : 2);
    if (kind < 2) return kind == 0 && depth > 0 ? element(depth) : comparison();
    const auto a = random_condition(depth, size - 1);
    const auto b = random_condition(depth, size - 1);
    if (kind == 2) return {"(-" + a.text + ")", [=](const object& o) { return !a.holds(o); }};
    if (kind == 3)
      return {"(" + a.text + " OR " + b.text + ")",
              [=](const object& o) { return a.holds(o) || b.holds(o); }};
    return {"(" + a.text + " " + b.text + ")", [=](const object& o) { return a.holds(o) && b.holds(o); }};
  }

  std::mt19937_64 dice_{test_seed()};
};

TEST_F(element_model, agrees_with_searches_changes_watches_and_tokens) {
  std::vector<object> all;
  std::vector<std::string> records;
  while (all.size() < 60)
    records.push_back(all.emplace_back(random_object(2)).json());
  const auto s = with_records(records);
  for (int round = 0; round < rounds(80) && !HasFailure(); ++round) {
    const auto one = element(2);
    const bool is_negated = below(3) == 0;
    const auto filter = (is_negated ? "-" : "") + one.text;
    std::vector<int> wanted;
    for (int i = 0; i < std::ssize(all); ++i)
      if (one.holds(all[static_cast<std::size_t>(i)]) != is_negated) wanted.push_back(i);
    EXPECT_EQ(passing(s, filter), wanted) << filter;
    auto confined = filtering("");
    confined.token_filter = filter;
    EXPECT_EQ(s.answer(confined).total, wanted.size()) << filter;
  }
}

TEST(element_conditions, reach_the_last_of_thousands_of_elements) {
  std::string many = R"({"c":[)";
  for (int i = 0; i < 3'000; ++i)
    many += R"({"a":1,"b":2},{"a":2,"b":1},)";
  EXPECT_THAT(passing(with_records({many + "{}]}", many + R"({"a":1,"b":1}]})"}), "c.{a=1 b=1}"),
              ElementsAre(1));
}

TEST(ordered_strings, are_compared_by_their_bytes_at_any_length) {
  const auto s = with_records({R"({"v":"apple"})", R"({"v":"Zoo"})", R"({"v":["b","y"]})", R"({"v":5})",
                               R"({"v":")" + std::string(300, 'm') + R"("})", R"({"v":"true"})"});
  EXPECT_THAT(passing(s, R"(v<"b")"), ElementsAre(0, 1));
  EXPECT_THAT(passing(s, R"(v>="m")"), ElementsAre(2, 4, 5));
  EXPECT_THAT(passing(s, "v>'true'"), ElementsAre(2));
  EXPECT_THAT(passing(s, R"(v BETWEEN "c" AND "n")"), ElementsAre(4));
  EXPECT_THAT(passing(s, R"(v "c" TO "n")"), ElementsAre(4));
  EXPECT_THAT(passing(s, R"(v:["c" TO "n"])"), ElementsAre(4));
  EXPECT_THAT(search_in(s.index, filtering("v<cheap")).detail, HasSubstr("a string in quotation marks"));
}

TEST(ordered_strings, are_refused_in_a_token_where_a_malformed_time_would_open_all_values) {
  const auto s = with_records({R"({"at":"2024-01-01"})", R"({"at":"2024-03-01"})"});
  auto confined = filtering("");
  confined.token_filter = R"(at<"2024-02-01")";
  EXPECT_EQ(s.answer(confined).total, 1U);
  confined.token_filter = R"(at<"Invalid Date")";
  EXPECT_EQ(s.answer(confined).total, 0U) << "a refused filter lets nothing pass";
}

TEST(ordered_strings, are_refused_for_a_field_of_times_but_not_for_a_title_that_is_a_date) {
  const auto s = with_records({R"({"at":"2024-06-01","title":"2024-06-01"})", R"({"title":"notes"})"});
  EXPECT_THAT(search_in(s.index, filtering(R"(at<"Invalid Date")")).detail, HasSubstr("the field has times"));
  EXPECT_EQ(s.answer(filtering(R"(title<"m")")).total, 1U);
}

TEST(ordered_strings, may_be_months_for_times_that_begin_with_theirs) {
  const auto s = with_records(
      {R"({"at":"2024-05-31","sent":"Fri, 31 May 2024 12:00:00 GMT"})", R"({"at":"2024-06-01T08:00:00Z"})"});
  EXPECT_EQ(s.answer(filtering(R"(at>"2024-06")")).total, 1U);
  EXPECT_THAT(search_in(s.index, filtering(R"(sent>"2024-06")")).detail, HasSubstr("the field has times"));
}

TEST(ordered_strings, do_not_let_a_change_take_a_word_for_a_time_or_digits_for_a_number) {
  const auto s = with_records({R"({"at":"2024-06-01","size":"9"})"});
  for (const auto* filter : {R"(at<"yesterday")", R"(size>"10")", R"(size>"")"})
    EXPECT_THAT(search_in(s.index, changing(filter)).detail, HasSubstr("is compared with the text"))
        << filter;
}

TEST(strict_changes, refuse_to_exclude_or_to_order_by_the_text_of_a_missing_variable) {
  const auto s = with_records({R"({"c":[{"u":"ada"}],"grade":"None"})"});
  for (const auto* filter : {"-c.u=undefined", "-c.{u=undefined}", R"(c.u!="null")", R"(c.u<"undefined")"})
    EXPECT_THAT(search_in(s.index, changing(filter)).detail, HasSubstr("a variable without a value"))
        << filter;
  for (const auto* filter : {"c.u=undefined", "-grade=None"})
    EXPECT_EQ(search_in(s.index, changing(filter)).code, search_outcome::ok) << filter;
}

} // namespace
} // namespace troupe::search::engine_elements_tests
