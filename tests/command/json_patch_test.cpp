#include "command/json_patch.hpp"

#include "command/decimal_sum.hpp"
#include "command/patch_work.hpp"

#include <gmock/gmock.h>

#include <array>
#include <format>

namespace troupe::json_patch_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

patched_json run(std::string_view value, std::string_view patch, std::size_t bytes_max = 8U << 20) {
  return patch_json(value, read_json_patch(patch).value(), bytes_max);
}
std::string patched(std::string_view value, std::string_view patch) {
  const auto done = run(value, patch);
  EXPECT_EQ(done.code, outcome::applied) << patch << ": " << done.cause;
  return done.bytes;
}
std::string step(std::string_view op, const std::string& path, std::string_view value) {
  return std::format(R"({{"op":"{}","path":"{}","value":{}}})", op, path, value);
}
std::string one(std::string_view op, const std::string& path, std::string_view value) {
  return "[" + step(op, path, value) + "]";
}
std::string mistake_of(std::string_view patch) {
  const auto steps = read_json_patch(patch);
  return steps ? "" : steps.error().detail;
}
/// Joins what `element` returns for 0, 1 and so on into an array.
std::string array_of(std::size_t count, const auto& element) {
  std::string text = "[";
  for (std::size_t i = 0; i < count; ++i)
    text.append(i == 0 ? "" : ",").append(element(i));
  return text + "]";
}
std::string repeated(std::size_t count, std::string_view element) {
  return array_of(count, [&](std::size_t) { return element; });
}
std::string nested(std::size_t levels) {
  return std::string(levels, '[') + std::string(levels, ']');
}
std::string ticket_with(std::size_t comments) {
  return R"({"status":"open","thread":{"comments":)" +
         repeated(comments, R"({"author":"ada","text":")" + std::string(70, 'x') + R"(","likes":0})") + "}}";
}

TEST(json_patch, what_it_does_not_touch_keeps_its_bytes) {
  EXPECT_EQ(patched(R"( {"id" : 12345678901234567890123 , "\u0061":[ 1.10 , 1E2 ] ,"s":"\/"} )",
                    R"([{"op":"replace","path":"/a/1","value": 2.50 }])"),
            R"( {"id" : 12345678901234567890123 , "\u0061":[ 1.10 , 2.50 ] ,"s":"\/"} )");
  EXPECT_EQ(patched(R"({"a":[ 1.0 ],"b":1e0})",
                    R"([{"op":"copy","from":"/a","path":"/c"},{"op":"move","from":"/b","path":"/d"}])"),
            R"({"a":[ 1.0 ],"c":[ 1.0 ],"d":1e0})");
}

TEST(json_patch, what_is_new_is_indented_like_the_last_one) {
  EXPECT_EQ(patched("{\n  \"a\": [\n    1\n  ]\n}\n",
                    "[" + step("add", "/a/-", "2") + "," + step("add", "/b", "3") + "]"),
            "{\n  \"a\": [\n    1,\n    2\n  ],\n  \"b\":3\n}\n");
}

TEST(json_patch, a_new_name_is_escaped) {
  EXPECT_EQ(patched("{}", one("add", R"(/~01~1\"\\\n\u00e4)", "1")), R"({"~1/\"\\\u000aä":1})");
}

TEST(json_patch, of_equal_names_the_last_counts_and_a_write_removes_the_others) {
  constexpr auto value = R"({"a":1,"b":0,"a":2,"b":0})";
  EXPECT_EQ(patched(value, one("test", "/a", "2")), value);
  EXPECT_EQ(patched(value, one("incr", "/a", "1")), R"({"b":0,"a":3,"b":0})");
  EXPECT_EQ(patched(value, R"([{"op":"remove","path":"/a"}])"), R"({"b":0,"b":0})");
}

TEST(json_patch, test_compares_values_and_not_their_spelling) {
  const auto holds = [](std::string_view value, std::string_view expected) {
    return run(value, one("test", "", expected)).code == outcome::applied;
  };
  EXPECT_TRUE(holds(R"({"a":[1.0,-0],"b":"\u00e4","b":"\/"})", R"({ "b":"/", "\u0061":[ 10e-1, 0 ] })"));
  const std::pair<const char*, const char*> different[]{
      {"9007199254740993", "9007199254740992"},
      {"0.1", "0.10000000000000001"},
      {"1", R"("1")"},
      {"0", "false"},
      {"null", "0"},
      {"[1,2]", "[2,1]"},
      {"[1]", "[1,1]"},
      {"[]", "[[]]"},
      {"[]", "{}"},
      {R"({"a":null})", "{}"},
      {R"({"a":1})", R"({"b":1})"},
  };
  for (const auto& [left, right] : different)
    EXPECT_FALSE(holds(left, right) || holds(right, left)) << left << " " << right;
}

TEST(json_patch, incr_adds_exactly) {
  const std::array<std::string, 3> sums[]{
      {"0.1", "0.2", "0.3"},
      {"1.50", "1", "2.50"},
      {"9223372036854775807", "1", "9223372036854775808"},
      {"1", "-1.25", "-0.25"},
      {"-1000", "999", "-1"},
      {"-0.5", "0.5", "0.0"},
      {"-99.9", "-0.1", "-100.0"},
      {"1.5E+2", "25e-3", "150.025"},
      {"-0", "0e5", "0"},
      {"1e999", "-1", std::string(999, '9')},
  };
  for (const auto& [left, right, sum] : sums) {
    EXPECT_EQ(patched(left, one("incr", "", right)), sum);
    EXPECT_EQ(decimal_sum(right, left), sum);
  }
  for (const auto* too_long : {"9e999", "1e1000", "1e-1000", "1e99999999999999999999"})
    EXPECT_THAT(run(too_long, one("incr", "", "1e999")).cause, HasSubstr("1,000 digits"));
}

TEST(json_patch, incr_creates_a_member_but_neither_an_element_nor_a_parent) {
  EXPECT_EQ(patched("{}", one("incr", "/n", "2.5")), R"({"n":2.5})");
  for (const auto* path : {"/list/0", "/list/-", "/absent/n", "/text", "/nothing", "/list", "/text/n"})
    EXPECT_EQ(run(R"({"list":[],"text":"1","nothing":null})", one("incr", path, "1")).code,
              outcome::path_misfits)
        << path;
}

TEST(json_patch, a_failure_names_the_operation_and_its_reason) {
  constexpr auto value = R"({"a":[1],"b/c":2})";
  const auto second = run(value, "[" + step("test", "/a/0", "1") + "," + step("test", "/b~1c", "3") + "]");
  EXPECT_EQ(second.code, outcome::test_failed);
  EXPECT_EQ(second.cause, R"(operation 2 (test "/b~1c"): the value is another one)");
  EXPECT_EQ(run(value, one("test", "/x", "null")).code, outcome::test_failed);
  EXPECT_THAT(run(value, one("add", "/x/-", "1")).cause, HasSubstr(R"("/x" does not exist)"));
  EXPECT_THAT(run(value, one("add", "/a/0/x", "1")).cause, HasSubstr(R"("/a/0" is neither an object)"));
  for (const auto* path : {"/a/2", "/a/01", "/a/-1", "/a/x", "/a/", "/a/18446744073709551616"})
    EXPECT_THAT(run(value, one("add", path, "1")).cause, HasSubstr(R"("/a" is an array of length 1)"));
}

TEST(json_patch, a_value_that_is_no_json_is_refused) {
  for (const auto* value : {"", "text", R"({"a":[1,]})", R"({"a":[1})", R"({"a":[],})", "{} 1", "[\"\xff\"]"})
    EXPECT_EQ(run(value, one("add", "/a/-", "1")).code, outcome::not_json) << value;
}

TEST(json_patch, a_malformed_patch_is_refused_with_its_mistake) {
  const std::pair<std::string, const char*> cases[]{
      {"[", "not JSON"},
      {step("add", "/a", "1"), "is an array"},
      {"[" + step("add", "/a", "1") + ",1]", "operation 2: it must be an object"},
      {one("append", "/a", "1"), R"("op" must be)"},
      {R"([{"op":"add","op":"remove","path":"/a"}])", R"("op" is given twice)"},
      {R"([{"op":"add","path":"/a"}])", R"("value" is missing)"},
      {R"([{"op":"copy","path":"/a"}])", R"("from" is missing)"},
      {R"([{"op":"remove","path":null}])", "must be a string"},
      {R"([{"op":"remove","path":""}])", "delete the key"},
      {R"([{"op":"move","from":"/a","path":"/a/b"}])", "into itself"},
      {one("add", "a.b", "1"), "slash"},
      {one("add", "/a~", "1"), "~0"},
      {one("add", R"(/\ud800)", "1"), "surrogate"},
      {one("incr", "/a", R"("1")"), "must be a number"},
      {one("test", "", nested(129)), "128 levels"},
  };
  for (const auto& [patch, mistake] : cases)
    EXPECT_THAT(mistake_of(patch), HasSubstr(mistake));
}

TEST(json_patch, operations_and_paths_are_limited) {
  EXPECT_EQ(mistake_of(repeated(10'000, step("test", std::string(10, '/'), "1"))), "");
  EXPECT_THAT(mistake_of(repeated(10'001, step("test", "", "1"))), HasSubstr("10,000 operations"));
  EXPECT_THAT(mistake_of(repeated(10'000, step("test", std::string(11, '/'), "1"))), HasSubstr("100,000"));
  EXPECT_THAT(mistake_of(one("test", std::string(129, '/'), "1")), HasSubstr("128 levels"));
}

TEST(json_patch, no_operation_nests_a_value_too_deeply) {
  const auto value = R"({"deep":)" + nested(127) + R"(,"a":{"b":0}})";
  EXPECT_EQ(run(value, one("add", "/x", nested(127))).code, outcome::applied);
  EXPECT_EQ(run(value, R"([{"op":"move","from":"/deep/0","path":"/a/b"}])").code, outcome::applied);
  for (const auto& patch : {one("add", "/x", nested(128)), one("replace", "/a/b", nested(127)),
                            std::string{R"([{"op":"copy","from":"/deep","path":"/a/b"}])"},
                            std::string{R"([{"op":"move","from":"/deep","path":"/a/b"}])"}})
    EXPECT_EQ(run(value, patch).code, outcome::value_too_deep);
  EXPECT_EQ(run(nested(20'000), one("test", "", nested(128))).code, outcome::test_failed);
}

TEST(json_patch, the_result_and_each_copy_are_limited) {
  EXPECT_EQ(run("[]", one("add", "/-", "1"), 3).code, outcome::applied);
  EXPECT_EQ(run("[]", one("add", "/-", "10"), 3).code, outcome::value_too_large);
  const auto doubled = run("[0]", repeated(100, R"({"op":"copy","from":"","path":"/-"})"));
  EXPECT_EQ(doubled.code, outcome::value_too_large);
  const auto multiplied = run("[\"" + std::string(1 << 20, 'x') + "\"]",
                              repeated(10'000, R"({"op":"copy","from":"/0","path":"/-"})"));
  EXPECT_EQ(multiplied.code, outcome::value_too_large);
  EXPECT_LT(multiplied.work, 16U << 20);
}

TEST(json_patch, an_append_reads_the_value_once_and_writes_it_once) {
  const auto value = ticket_with(40'000);
  const auto done = run(value, "[" + step("test", "/status", R"("open")") + "," +
                                   step("add", "/thread/comments/-", "{}") + "]");
  EXPECT_EQ(done.bytes.size(), value.size() + 3);
  EXPECT_LT(done.work, value.size() * 22 / 10);
}

TEST(json_patch, the_most_operations_fit_the_work_on_scattered_places_of_a_large_value) {
  const auto value = ticket_with(40'000);
  const auto patch = array_of(10'000, [](std::size_t i) {
    return step("incr", std::format("/thread/comments/{}/likes", i * 17'389 % 40'000), "1");
  });
  EXPECT_EQ(patched(value, patch).size(), value.size());
}

TEST(json_patch, work_beyond_the_limit_ends_early_and_was_forecast) {
  const auto blanks = R"({"a":[)" + std::string(1 << 20, ' ') + R"(],"b":{}})";
  std::string namesakes = R"({"a":0)";
  while (namesakes.size() < 6'000'000)
    namesakes += R"(,"a":0)";
  const std::pair<std::string, std::string> cases[]{
      {blanks, repeated(1'000, step("test", "/a", "[]"))},
      {blanks, repeated(1'000, R"({"op":"copy","from":"/a","path":"/b/c"})")},
      {namesakes + "}", one("add", "/a", "1")},
  };
  for (const auto& [value, patch] : cases) {
    const auto done = run(value, patch);
    EXPECT_EQ(done.code, outcome::scan_too_large);
    EXPECT_LT(done.work, patch_work::bytes_max + 2 * value.size());
    EXPECT_GT(forecast_json_patch(patch, value.size()).work, done.work / 12);
  }
}

TEST(json_patch, it_tells_the_fields_that_it_sets) {
  const auto patch = "[" + step("add", "/comments/-", R"({"by":"ada"})") + "," +
                     step("test", "/open", "true") + "," + step("incr", "/stats/0/views", "1") + "]";
  EXPECT_THAT(fields_set_by(read_json_patch(patch).value()),
              ElementsAre("comments", "comments.by", "stats", "stats.views"));
}

} // namespace
} // namespace troupe::json_patch_tests
