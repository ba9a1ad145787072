// Warnings about values, and that they agree with what the index takes.

#include "search/documents/document.hpp"
#include "search/documents/value_review.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

namespace troupe::search::value_review_tests {
namespace {

using namespace std::string_view_literals;
using testing::HasSubstr;

constexpr auto bytes = media_type::bytes;
constexpr auto text = media_type::text;
constexpr auto json = media_type::json;

/// Returns the name of the cause of the warning about a value, or an empty string if there is none.
std::string_view cause_of(std::string_view value, media_type type, std::string_view content_type = {},
                          const index_scope& scope = {}) {
  const auto warning = review_value(scope, {"k", blob{value}, type}, {false, content_type});
  return warning ? warning_cause_names[static_cast<std::size_t>(warning->cause)] : "";
}

std::optional<value_warning> with_defaults(const put_operation& put) {
  return review_value({}, put, {});
}

extracted indexed(std::string_view value, media_type type) {
  return extract({"k", value, type, {}});
}

TEST(value_review, names_text_that_is_not_utf_8_and_is_silent_for_bytes) {
  const auto late = std::string(100'000, 'a') + "\x92s";
  for (const std::string_view value : {"Caf\xE9"sv, "\xFF\xFEZ\0\xE9\0"sv, std::string_view{late}}) {
    EXPECT_EQ(cause_of(value, text), "encoding") << value.substr(0, 20);
    EXPECT_EQ(cause_of(value, bytes), "") << value.substr(0, 20);
    EXPECT_TRUE(indexed(value, bytes).texts.empty());
  }
  for (const auto value : {""sv, "plain text"sv, R"({"a":1})"sv})
    EXPECT_EQ(cause_of(value, bytes, "application/octet-stream"), "") << value;
  EXPECT_EQ(cause_of("<svg/>", bytes, "image/svg+xml"), "");
  EXPECT_EQ(cause_of("PK\3\4\0"sv, bytes, "application/vnd.openxmlformats-officedocument"), "");
}

TEST(value_review, names_text_that_is_stored_as_bytes_unless_it_is_a_record) {
  EXPECT_EQ(cause_of("a: 1", bytes, "Application/YAML; charset=utf-8"), "media_type");
  EXPECT_EQ(cause_of(R"({"a":1})", bytes, "application/ld+json"), "");
  EXPECT_EQ(cause_of(R"({"a":1})", text), "");
}

TEST(value_review, warnings_follow_the_size_limit_and_omit_keys_and_types_that_are_not_indexed) {
  index_scope scope;
  scope.value_bytes_max = 5;
  for (const std::string_view value : {"12345", "123456"})
    for (const auto type : {text, json})
      EXPECT_EQ(cause_of(value, type, {}, scope), scope.covers("k", type, value.size()) ? "" : "size");
  EXPECT_EQ(cause_of("123456", bytes, {}, scope), "");

  index_scope other_keys, synonyms, no_types;
  other_keys.prefixes = {"docs/"};
  synonyms.synonyms_key = "k";
  no_types.text_values = no_types.json_values = false;
  for (const auto& without : {other_keys, synonyms, no_types}) {
    EXPECT_EQ(cause_of("caf\xE9", text, {}, without), "");
    EXPECT_EQ(cause_of("a: 1", bytes, "application/yaml", without), "");
  }
}

TEST(value_review, includes_nested_transactions) {
  transaction inner, outer;
  inner.failure.emplace_back(put_operation{"k", blob{"caf\xE9"sv}, text});
  outer.success.emplace_back(inner);
  const auto found = review_write(outer, with_defaults);
  ASSERT_NE(found, nullptr);
  EXPECT_EQ(found->success.texts.size(), 1U);
  EXPECT_TRUE(found->failure.texts.empty());
}

TEST(value_review, bounds_the_warnings_of_each_branch) {
  transaction write;
  write.success.emplace_back(put_operation{"fine", blob{"words"sv}, text});
  EXPECT_EQ(review_write(write, with_defaults), nullptr);
  for (int i = 0; i < 25; ++i)
    write.failure.emplace_back(put_operation{"k\n" + std::to_string(i), blob{"caf\xE9"sv}, text});
  const auto found = review_write(write, with_defaults);
  ASSERT_NE(found, nullptr);
  EXPECT_TRUE(found->success.texts.empty());
  ASSERT_EQ(found->failure.texts.size(), write_warnings_max + 1);
  EXPECT_THAT(found->failure.texts.front(), HasSubstr(R"("k\x0a0")"));
  EXPECT_THAT(found->failure.texts.back(), HasSubstr(": 15"));
  EXPECT_EQ(found->failure.counts, (warning_counts{25, 0, 0}));
}

} // namespace
} // namespace troupe::search::value_review_tests
