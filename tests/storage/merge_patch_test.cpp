#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::merge_patch_tests {
namespace {

class merge_patch : public ::testing::Test {
protected:
  merge_patch() { d.apply({{}, {}, raise_feature_level{levels::merge_patch}}); }

  command_result patch(std::string_view text, std::uint32_t bytes_max = 1U << 20) {
    return d.apply(command_of({{}, {merge_patch_operation{"k", blob{text}, bytes_max}}, {}}));
  }
  outcome outcome_of(std::string_view target, std::string_view text) {
    d.apply(putting("k", target));
    return patch(text).code;
  }
  std::string merged(std::string_view target, std::string_view text) {
    EXPECT_EQ(outcome_of(target, text), outcome::applied) << target << " " << text;
    return d.get("k").value();
  }

  driver d;
};

TEST_F(merge_patch, gives_the_results_of_rfc_7396) {
  const std::array<std::string_view, 3> appendix_a[]{
      {R"({"a":"b"})", R"({"a":"c"})", R"({"a":"c"})"},
      {R"({"a":"b"})", R"({"b":"c"})", R"({"a":"b","b":"c"})"},
      {R"({"a":"b"})", R"({"a":null})", R"({})"},
      {R"({"a":"b","b":"c"})", R"({"a":null})", R"({"b":"c"})"},
      {R"({"a":["b"]})", R"({"a":"c"})", R"({"a":"c"})"},
      {R"({"a":"c"})", R"({"a":["b"]})", R"({"a":["b"]})"},
      {R"({"a":{"b":"c"}})", R"({"a":{"b":"d","c":null}})", R"({"a":{"b":"d"}})"},
      {R"({"a":[{"b":"c"}]})", R"({"a":[1]})", R"({"a":[1]})"},
      {R"(["a","b"])", R"(["c","d"])", R"(["c","d"])"},
      {R"({"a":"b"})", R"(["c"])", R"(["c"])"},
      {R"({"a":"foo"})", R"(null)", R"(null)"},
      {R"({"a":"foo"})", R"("bar")", R"("bar")"},
      {R"({"e":null})", R"({"a":1})", R"({"e":null,"a":1})"},
      {R"([1,2])", R"({"a":"b","c":null})", R"({"a":"b"})"},
      {R"({})", R"({"a":{"bb":{"ccc":null}}})", R"({"a":{"bb":{}}})"}};
  for (const auto& row : appendix_a)
    EXPECT_EQ(merged(row[0], row[1]), row[2]);
  EXPECT_EQ(merged(R"({"title":"Goodbye!","author":{"givenName":"John","familyName":"Doe"},)"
                   R"("tags":["example","sample"],"content":"This will be unchanged"})",
                   R"({"title":"Hello!","phoneNumber":"+01-123-456-7890","author":{"familyName":null},)"
                   R"("tags":["example"]})"),
            R"({"title":"Hello!","author":{"givenName":"John"},"tags":["example"],)"
            R"("content":"This will be unchanged","phoneNumber":"+01-123-456-7890"})");
}

TEST_F(merge_patch, keeps_the_bytes_of_what_it_does_not_name) {
  EXPECT_EQ(merged(R"({"id":123456789012345678901234567890 , "p":1.10,"s":"\u00e9\/","n":1,"l":[ 1E+2 ]})",
                   R"( { "n" : 2.50 } )"),
            R"({"id":123456789012345678901234567890 , "p":1.10,"s":"\u00e9\/","n":2.50,"l":[ 1E+2 ]})");
  EXPECT_EQ(merged("{\n  \"a\": 1,\n  \"b\": {\n    \"c\": 2\n  }\n}", R"({"a":null,"b":{"d":[null]}})"),
            "{\n  \"b\": {\n    \"c\": 2,\n    \"d\":[null]\n  }\n}");
}

TEST_F(merge_patch, matches_names_by_their_characters_and_takes_the_last_of_equal_ones) {
  EXPECT_EQ(merged(R"({"\u0061":1,"é":2,"😀":3,"\n":4})", R"({"a":5,"\u00E9":6,"\ud83d\ude00":7,"\u000a":8})"),
            R"({"\u0061":5,"é":6,"😀":7,"\n":8})");
  EXPECT_EQ(merged(R"({"a":{"x":1},"b":0,"a":{"y":2}})", R"({"a":{"z":3}})"), R"({"b":0,"a":{"y":2,"z":3}})");
  EXPECT_EQ(merged(R"({"a":1,"b":0,"a":2})", R"({"a":3,"a":null})"), R"({"b":0})");
  EXPECT_EQ(merged(R"({"\ud83d":1})", R"({"":2})"), R"({"\ud83d":1,"":2})");
}

TEST_F(merge_patch, refuses_what_is_no_json) {
  for (const std::string_view bad : {"",
                                     " ",
                                     "text",
                                     "{",
                                     "}",
                                     R"({"a")",
                                     R"({"a":})",
                                     R"({"a":1,})",
                                     R"({"a":1}x)",
                                     R"({a:1})",
                                     R"({"a":1 "b":2})",
                                     R"({"a":{"b":01}})",
                                     R"({"z":[1,]})",
                                     "[1}",
                                     "[,]",
                                     R"("\x")",
                                     R"({"\u12":1})",
                                     R"({"\)",
                                     "\"\t\"",
                                     "\"\xff\"",
                                     "1.",
                                     "nul",
                                     "truefalse"}) {
    EXPECT_EQ(outcome_of(bad, R"({"a":{"b":1}})"), outcome::not_json) << bad;
    EXPECT_EQ(d.get("k"), bad);
    EXPECT_EQ(outcome_of("{}", bad), outcome::bad_patch) << bad;
  }
}

TEST_F(merge_patch, patches_beyond_the_limits_of_depth_members_and_size_are_refused) {
  const auto nested = [](std::size_t depth) {
    std::string text;
    for (std::size_t i = 0; i < depth; ++i)
      text += R"({"a":)";
    return text + "1" + std::string(depth, '}');
  };
  const auto deepest = nested(merge_patch_operation::depth_max);
  EXPECT_EQ(merged(nested(100'000), deepest), deepest);
  EXPECT_EQ(outcome_of("{}", nested(merge_patch_operation::depth_max + 1)), outcome::bad_patch);
  std::string wide = "{";
  for (std::size_t i = 0; i < merge_patch_operation::members_max; ++i)
    wide += R"("a":1,)";
  EXPECT_EQ(outcome_of("{}", wide + R"("a":1})"), outcome::bad_patch);
  EXPECT_EQ(patch(R"({"a":1})", 6).code, outcome::value_too_large);
  EXPECT_EQ(d.get("k"), "{}");
  EXPECT_EQ(patch(R"({"a":1})", 7).code, outcome::applied);
}

TEST_F(merge_patch, creates_a_key_and_keeps_the_expiry_and_type_of_one_that_exists) {
  EXPECT_TRUE(std::get<merge_patch_result>(patch(R"({"a":1,"b":null})").results.at(0)).created);
  EXPECT_EQ(d.get("k"), R"({"a":1})");
  EXPECT_EQ(d.m.run(get_query{"k", {}}).items.at(0).type, media_type::json);
  d.apply(command_of({{}, {put_operation{"k", blob{"{}"}, media_type::text, key_end::after(500)}}, {}}));
  const auto expiry = d.m.next_end_ms();
  d.time_ms += 100;
  EXPECT_FALSE(std::get<merge_patch_result>(patch(R"({"a":1})").results.at(0)).created);
  EXPECT_EQ(d.m.next_end_ms(), expiry);
  EXPECT_EQ(d.m.run(get_query{"k", {}}).items.at(0).type, media_type::text);
}

} // namespace
} // namespace troupe::storage::testing::merge_patch_tests
