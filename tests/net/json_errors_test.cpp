// What people are told about text that is not JSON.

#include "formats/json/json.hpp"

#include <gtest/gtest.h>

namespace troupe::net::json_errors_tests {
namespace {

using namespace std::string_view_literals;

std::string refusal_of(std::string_view text, text_position start = {}) {
  const auto read = read_json(text, 4, start);
  return read ? "accepted" : read.error().detail;
}

TEST(json_errors, have_a_column_and_a_cause) {
  const struct {
    std::string_view text;
    int column;
    std::string cause;
  } cases[]{{"[1, 2, ]", 8, "syntax error near: [1, 2, ]"},
            {R"({"é":NaN})", 6, R"(syntax error near: {"é":NaN})"},
            {R"({"user":"a" "password":"secret"})", 13, R"(syntax error near: er":"a" "pas)"},
            {"{“a”:1}", 2, "syntax error near: {“a"},
            {"[\"€€€\" “]", 8, "syntax error near: €€\" “]"},
            {"[\x1b]", 2, "syntax error near: [ ]"},
            {"[[1]", 5, "incomplete JSON near: [[1]"},
            {"{} {}", 4, "extra data near: {} {}"},
            {"", 1, "the text is empty"},
            {"\"caf\xE9 noir\"", 5, "the text is not UTF-8"},
            {"\xFF\xFE[\0"sv, 1, "the text is not UTF-8"}};
  for (const auto& c : cases)
    EXPECT_EQ(refusal_of(c.text),
              "not valid JSON at line 1, column " + std::to_string(c.column) + ": " + c.cause);
}

TEST(json_errors, excess_nesting_is_reported_as_a_limit_and_not_as_invalid_json) {
  EXPECT_EQ(check_json("[[[[[]]]]]", 4).error().detail,
            "the JSON exceeds a limit at line 1, column 5: more than 4 arrays and objects are nested");
}

TEST(json_errors, error_positions_count_from_the_start_of_the_enclosing_file) {
  const auto* text = "{\r\n \"items\": [\r\n  {\"key\":\"a\"},\r\n  {\"key\":\"b\",}\r\n ]\r\n}";
  EXPECT_TRUE(refusal_of(text).starts_with("not valid JSON at line 4, column 14: "));
  EXPECT_TRUE(refusal_of(text, {10, 5}).starts_with("not valid JSON at line 13, column 14: "));
  EXPECT_TRUE(refusal_of("[1,]", {10, 5}).starts_with("not valid JSON at line 10, column 8: "));
  EXPECT_EQ(refusal_of("{\n\"vector\":[]}"), "\"vector\" is empty (before line 2, column 12)");
}

TEST(json_errors, a_leading_byte_order_mark_is_accepted_and_not_counted_as_a_column) {
  EXPECT_EQ(refusal_of("\xEF\xBB\xBF{}"), "accepted");
  EXPECT_EQ(refusal_of("\xEF\xBB\xBF[1,]"), refusal_of("[1,]"));
}

} // namespace
} // namespace troupe::net::json_errors_tests
