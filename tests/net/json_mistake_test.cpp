// What people are told about text that is not JSON.

#include "formats/json/json.hpp"
#include "formats/json/mistake.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <random>

namespace troupe::net::json_mistake_tests {
namespace {

using namespace std::string_view_literals;

std::string refusal_of(std::string_view text, text_position start = {}) {
  const auto read = read_json(text, 4, start);
  return read ? "accepted" : read.error().detail;
}

TEST(json_mistakes, have_a_column_and_a_cause) {
  const struct {
    std::string_view text;
    int column;
    std::string cause;
  } cases[]{{"[1, 2, ]", 6, "a trailing comma"},
            {R"({"a":NaN})", 6, "JSON has no NaN"},
            {"[-Infinity]", 2, "JSON has no -Infinity"},
            {"[True]", 2, "write true for True"},
            {"[None]", 2, "write null for None"},
            {"[007]", 2, "007 is not a JSON number"},
            {"[red]", 2, "red needs double quotes"},
            {"{a:1}", 2, "the name of a member needs double quotes"},
            {"{'a':1}", 2, "a single quote"},
            {"{“a”:1}", 2, "a typographic quote"},
            {"[1,\u00a02]", 4, "a no-break space"},
            {"```json\n1\n```", 1, "a backtick"},
            {"<html>", 1, "a < as in HTML"},
            {"[1] // one", 5, "JSON has no comments"},
            {R"({"é" 1})", 6, "a colon is missing"},
            {R"({"a":1 "b":2})", 8, "a comma is missing"},
            {R"({"a":,"b":2})", 6, "a value is missing"},
            {"[1,,2]", 4, "a comma with nothing before it"},
            {"[{]", 3, "a } is missing"},
            {"[[1]", 1, "the text ends before this [ is closed"},
            {R"(["a\)", 2, "the text ends before this string is closed"},
            {"{} {}", 4, "more text follows the document"},
            {" ", 2, "the text is empty"},
            {"\"caf\xE9\"", 5, "the byte 0xE9 is not UTF-8"},
            {"\xFF\xFE[\0]\0"sv, 1, "the text is UTF-16"},
            {"[\0]\0"sv, 1, "the text is UTF-16"},
            {R"("a\ud83d")", 3, R"(\ud83d is half a surrogate pair)"},
            {R"("\ude00\ud83d")", 2, R"(\ude00 is half a surrogate pair)"},
            {R"("C:\users")", 4, "this backslash begins no escape"},
            {"\"a\nb\"", 3, "a line break in a string"},
            {"\"a\tb\"", 3, R"(a control character in a string; write \u0009)"},
            {"[\x1b]", 2, "the character U+001B"}};
  for (const auto& c : cases) {
    const auto expected = "not valid JSON at line 1, column " + std::to_string(c.column) + ": " + c.cause;
    EXPECT_EQ(refusal_of(c.text).substr(0, expected.size()), expected);
  }
}

TEST(json_mistakes, excess_nesting_is_reported_as_a_limit_and_not_as_invalid_json) {
  EXPECT_EQ(check_json("[[[[[]]]]]", 4).error().detail,
            "the JSON exceeds a limit at line 1, column 5: more than 4 arrays and objects are nested");
}

TEST(json_mistakes, error_positions_count_from_the_start_of_the_enclosing_file) {
  const auto* text = "{\r\n \"items\": [\r\n  {\"key\":\"a\"},\r\n  {\"key\":\"b\",}\r\n ]\r\n}";
  EXPECT_EQ(refusal_of(text), "not valid JSON at line 4, column 13: a trailing comma; remove it");
  EXPECT_EQ(refusal_of(text, {10, 5}), "not valid JSON at line 13, column 13: a trailing comma; remove it");
  EXPECT_EQ(refusal_of("[1,]", {10, 5}), "not valid JSON at line 10, column 7: a trailing comma; remove it");
  EXPECT_EQ(refusal_of("{\n\"vector\":[]}"), "\"vector\" is empty (before line 2, column 12)");
}

TEST(json_mistakes, a_leading_byte_order_mark_is_accepted_and_not_counted_as_a_column) {
  EXPECT_EQ(refusal_of("\xEF\xBB\xBF{}"), "accepted");
  EXPECT_EQ(refusal_of("\xEF\xBB\xBF[1,]"), refusal_of("[1,]"));
}

TEST(json_mistakes, are_found_in_exactly_the_texts_that_the_parser_refuses) {
  const std::string valid = R"({"a":[1,-0.5e+3,true,null,{},[]], "é\n\u00e9":{"b":"\ud83d\ude00\\"}})";
  const std::string_view letters = "{}[],:\"\\u0d8e-+. \n\x01\xC3\xA9\xED"sv;
  std::mt19937_64 random{test_seed()};
  for (int i = 0; i < 20'000; ++i) {
    auto text = valid;
    for (auto edits = random() % 3; edits > 0; --edits)
      text.replace(random() % text.size(), random() % 3, random() % 2, letters[random() % letters.size()]);
    ASSERT_EQ(find_json_mistake(text, 3).has_value(), !check_json(text, 3)) << text;
  }
}

} // namespace
} // namespace troupe::net::json_mistake_tests
