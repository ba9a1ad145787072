#include "search/documents/document.hpp"

#include "base/utf8.hpp"
#include "search/documents/internal_fields.hpp"
#include "search/documents/json_scanner.hpp"
#include "tests/search/analysis_support.hpp"

#include <gtest/gtest.h>

namespace troupe::search::document_tests {
namespace {

extracted of_json(std::string_view value) {
  return extract({"k", value, media_type::json, {}});
}

/// "field=text" for each text, then "field:fact" for each fact.
std::vector<std::string> shown(const extracted& e) {
  std::vector<std::string> out;
  for (const auto& t : e.texts)
    out.push_back(std::string{t.field.view()} + "=" + t.text);
  for (const auto& f : e.facts) {
    const std::string field{f.field.view()};
    if (f.tag == field_fact::type::keyword) out.push_back(field + ":'" + f.keyword + "'");
    if (f.tag == field_fact::type::boolean) out.push_back(field + ":" + (f.number == 1 ? "true" : "false"));
    if (f.tag == field_fact::type::number) out.push_back(field + ":" + to_text(f.number));
    if (f.tag == field_fact::type::long_string) out.push_back(field + ":long");
  }
  return out;
}

using list = std::vector<std::string>;

TEST(extract, takes_a_text_as_it_is_and_nothing_of_bytes) {
  EXPECT_EQ(shown(extract({"k", "hello", media_type::text, {}})), list{"=hello"});
  EXPECT_EQ(shown(extract({"k", "hello", media_type::bytes, {}})), list{});
  EXPECT_EQ(shown(extract({"k", "", media_type::text, {}})), list{});
  EXPECT_EQ(shown(extract({"k", {}, media_type::json, {}})), list{});
  EXPECT_EQ(shown(extract({"k", "bad \xFF", media_type::text, {}})), list{});
}

TEST(extract, names_the_strings_of_json_by_their_path) {
  EXPECT_EQ(
      shown(of_json(
          R"({"title":"A","author":{"name":"B","age":3,"tags":["x",["y"],{"z":"w"}]},"ok":true,"no":null})")),
      (list{"title=A", "author.name=B", "author.age=3", "author.tags=x", "author.tags=y", "author.tags.z=w",
            "title:'A'", "author.name:'B'", "author.age:3", "author.tags:'x'", "author.tags:'y'",
            "author.tags.z:'w'", "ok:true", shape_field("no") + ":false"}));
  EXPECT_EQ(shown(of_json(R"("\ud800\u0041")")), list{"=\uFFFDA"});
  EXPECT_EQ(shown(of_json(R"( "alone" )")), list{"=alone"});
  EXPECT_EQ(shown(of_json(R"(["a","b"])")), (list{"=a", "=b"}));
  EXPECT_EQ(shown(of_json("42")), list{"=42"});
  EXPECT_EQ(shown(of_json(R"({"a":{},"b":[],"c":"d","e":""})")),
            (list{"c=d", shape_field("a") + ":false", shape_field("b") + ":false", "c:'d'", "e:''"}));
}

TEST(extract, reads_escapes_and_numbers) {
  EXPECT_EQ(of_json(R"({"a":"q\"\\\/\b\f\n\r\t\u00e9\uD83D\uDE00"})").texts.at(0).text,
            "q\"\\/\b\f\n\r\t\u00E9\U0001F600");
  EXPECT_EQ(of_json(R"({"\u0061\"b":"c"})").texts.at(0).field, "a\"b");
  EXPECT_EQ(shown(of_json(R"({"a":[0,-1.5,2e3,1E-2,-0]})")),
            (list{"a=0", "a=2000", "a=0", "a:0", "a:-1.5", "a:2000", "a:0.01", "a:0"}));
  EXPECT_EQ(shown(of_json(R"({"a":1e999,"b":-1e999,"c":1})")),
            (list{"a=1e999", "b=-1e999", "c=1", "a:'1e999'", "b:'-1e999'", "c:1"}));
  EXPECT_EQ(shown(of_json(R"({"a":999999,"b":1000000,"c":-1,"d":1.5})")),
            (list{"a=999999", "a:999999", "b:1000000", "c:-1", "d:1.5"}))
      << "words are whole numbers that people type";
  EXPECT_EQ(embeddable_text({"k", R"({"a":"x","b":7})", media_type::json, {}}), "x");
}

TEST(extract, yields_nothing_of_malformed_json) {
  const list bad{"",
                 "{",
                 "}",
                 "[1,]",
                 R"({"a":"x",})",
                 R"({"a" "b"})",
                 R"({"a":})",
                 R"({a:"b"})",
                 R"(["x")",
                 R"("x)",
                 R"("x\q")",
                 R"("\u12")",
                 "\"a\nb\"",
                 "01",
                 "1.",
                 ".5",
                 "+1",
                 "1e",
                 "nan",
                 "tru",
                 "nulll",
                 R"("a" "b")",
                 R"(["a"]])",
                 "[\"a\" 1]",
                 R"(["a"}])",
                 R"({"a":"b"]})",
                 "\"a\xFF\"",
                 "-",
                 "[\"a\",,\"b\"]",
                 "\"\\",
                 "{\"a\":\"b\",1:2}"};
  for (const auto& text : bad)
    EXPECT_EQ(shown(of_json(text)), list{}) << text;
}

TEST(extract, reads_text_and_bytes_as_json_if_they_hold_a_record) {
  for (const auto type : {media_type::text, media_type::bytes}) {
    EXPECT_EQ(shown(extract({"k", R"( {"a":"b"})", type, {}})), (list{"a=b", "a:'b'"}));
    EXPECT_EQ(shown(extract({"k", "\xEF\xBB\xBF[{\"a\":true}]", type, {}})), list{"a:true"});
  }
  EXPECT_TRUE(
      std::ranges::contains(shown(extract({"k", R"([1,{"a":true}])", media_type::bytes, {}})), "a:true"));
  for (const auto* text : {"{'a': True}", "{ a : true }", R"([{"a":true)"})
    EXPECT_TRUE(extract({"k", text, media_type::text, {}}).is_unreadable) << text;
  EXPECT_FALSE(extract({"k", "[a link] for {name}", media_type::text, {}}).is_unreadable);
  for (const std::string text : {"42", "[1, 2]", "{name}", R"({"a":1} and more)"})
    EXPECT_EQ(shown(extract({"k", text, media_type::text, {}})), list{"=" + text});
}

TEST(extract, takes_all_fields_and_elements_of_a_large_value) {
  const auto nested = [](std::size_t depth) {
    return R"({"b":)" + std::string(depth, '[') + "true" + std::string(depth, ']') + "}";
  };
  EXPECT_EQ(shown(of_json(nested(1'000'000))), list{"b:true"});
  EXPECT_TRUE(of_json(std::string(2'000'000, '[')).is_unreadable);

  std::string fields = "{";
  for (int i = 0; i < 5'000; ++i)
    fields += "\"f" + std::to_string(i) + "\":true,";
  EXPECT_EQ(of_json(fields + R"("last":true})").facts.size(), 5'001U);

  std::string array = R"({"a":["x")";
  for (int i = 0; i < 100'000; ++i)
    array += R"(,"x")";
  const auto many = of_json(array + R"(,"y"],"b":1})");
  EXPECT_LT(many.facts.size(), 70'000U) << "repetitions are left out";
  EXPECT_EQ(many.facts.end()[-2].keyword, "y");
  EXPECT_EQ(many.facts.back().field, "b");
}

TEST(extract, marks_long_strings_and_keeps_the_words_under_a_name_that_is_too_long) {
  const auto longest = of_json(R"({"a":")" + std::string(keyword_bytes_max + 1, 'k') + "\"}");
  EXPECT_EQ(longest.texts.size(), 1U);
  EXPECT_EQ(shown(longest).back(), "a:long");
  const auto overlong = R"({"a":{")" + std::string(field_bytes_max, 'n') + R"(":{"m":"x"}}})";
  EXPECT_EQ(shown(of_json(overlong)).front(), "a.…=x");
}

TEST(extract, survives_any_bytes) {
  dice d{35};
  const std::string base = R"({"title":"A\u00e9","n":[1,2.5,{"x":true}],"s":"\ud83d\ude00"})";
  for (int round = 0; round < 20'000; ++round) {
    auto text = d.below(2) == 0 ? base : random_bytes(d, d.below(60), "{}[]\",:\\u0123eE+-.truefalsn ");
    for (auto n = d.below(4); n > 0 && !text.empty(); --n) {
      const auto at = d.below(text.size());
      if (d.below(2) == 0)
        text[at] = static_cast<char>(d.below(256));
      else
        text.erase(at, 1 + d.below(3));
    }
    const auto e = of_json(text);
    for (const auto& t : e.texts)
      ASSERT_TRUE(is_utf8(t.text) && is_utf8(t.field.view())) << testing::PrintToString(text);
  }
}

TEST(embeddable_text, joins_the_strings_of_a_value) {
  EXPECT_EQ(embeddable_text({"k", "as it is", media_type::text, {}}), "as it is");
  EXPECT_EQ(embeddable_text({"k", R"({"a":"One","b":[2,"Two"],"c":{"d":"Three"}})", media_type::json, {}}),
            "One. Two. Three");
  EXPECT_EQ(embeddable_text({"k", "raw", media_type::bytes, {}}), "");
  EXPECT_EQ(embeddable_text({"k", "\xFF", media_type::text, {}}), "");
  EXPECT_EQ(embeddable_text({"k", "{", media_type::json, {}}), "");
}

} // namespace
} // namespace troupe::search::document_tests
