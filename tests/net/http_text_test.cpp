// Text, JSON, targets and cursors.

#include "formats/json/json.hpp"
#include "formats/json/text.hpp"
#include "net/http/target.hpp"
#include "net/rest/cursor.hpp"
#include "tests/seed.hpp"

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>
#include <gtest/gtest.h>

#include <random>

namespace troupe::net::http_text_tests {
namespace {

std::mt19937_64 random_numbers() {
  return std::mt19937_64{test_seed()};
}

TEST(http_text, reads_numbers_strictly) {
  EXPECT_EQ(parse_u64("0"), 0u);
  EXPECT_EQ(parse_u64("18446744073709551615"), UINT64_MAX);
  for (auto bad : {"", "-0", "+1", " 1", "1 ", "0x1", "1.0", "1e3", "18446744073709551616"})
    EXPECT_FALSE(parse_u64(bad)) << bad;
}

TEST(http_text, escapes_json_strings) {
  std::string out;
  append_json_string(out, std::string_view{"a\"\\\n\r\t\0\x1f/\xe2\x82\xac", 12});
  EXPECT_EQ(out, "\"a\\\"\\\\\\n\\r\\t\\u0000\\u001f/\xe2\x82\xac\"");
  EXPECT_TRUE(check_json(out, 1));
}

TEST(http_json, bounds_depth_and_size) {
  EXPECT_TRUE(check_json(std::string(128, '[') + std::string(128, ']'), 128));
  EXPECT_FALSE(check_json(std::string(129, '[') + std::string(129, ']'), 128));
  EXPECT_FALSE(check_json(std::string(1'000'000, '['), 128));
  std::string many = "[";
  for (std::size_t i = 0; i < json_nodes_max; ++i)
    many += "0,";
  const auto read = read_json(many + "0]", 128);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, errc::too_large);
  EXPECT_TRUE(read.error().detail.starts_with("the body has more than 1200004 elements"));
}

TEST(http_json, bounds_the_depth_of_a_body_and_of_its_values_apart) {
  const auto nested = [](std::size_t levels, const std::string& inside) {
    return std::string(levels, '[') + inside + std::string(levels, ']');
  };
  for (std::size_t body = 1; body < 12; ++body)
    for (std::size_t value = 0; value < 12; ++value) {
      const auto read = read_json(nested(body - 1, "{\"value\":" + nested(value, "1") + "}"), 4);
      ASSERT_EQ(read.has_value(), body <= 4 && value <= 4) << body << " " << value;
      if (read) continue;
      EXPECT_EQ(read.error().code, errc::too_large);
      EXPECT_NE(read.error().detail.find("more than 4 "), std::string::npos) << read.error().detail;
    }
  EXPECT_EQ(read_json("[{\"value\":[[[[1,]]]]}]", 4).error().code, errc::invalid_argument);
  EXPECT_EQ(check_json("1e99999999999", 4).error().code, errc::too_large);
}

TEST(http_json, accepts_exactly_the_documents_of_rfc_8259) {
  for (auto good : {"0", "-0", "1e400", "-1E-400", "123456789012345678901234567890", "\"\\ud83d\\ude00\"",
                    " [ ] ", "{\"a\":1,\"a\":2}", "{\"\":null}"})
    EXPECT_TRUE(check_json(good, 16)) << good;
  for (auto bad : {"", " ", "01", "+1", ".5", "1.", "1e", "tru", "nul", "'a'", "{a:1}", "{\"a\"}", "[1,,2]",
                   "\"\x01\"", "\"\\x\"", "\"\\u12\"", "[1]]",
                   "\xef\xbb\xbf"
                   "1"})
    EXPECT_FALSE(check_json(bad, 16)) << bad;
}

TEST(http_target, decodes_segments_and_parameters) {
  const auto target = parse_target("/v1/kv/a%2Fb%3F+?x=1+2%2B%26&y").value();
  EXPECT_EQ(target.segments, (std::vector<std::string>{"v1", "kv", "a/b?+"}));
  EXPECT_EQ(target.parameter("x"), "1 2+&");
  EXPECT_EQ(target.parameter("y"), "");
  EXPECT_FALSE(target.parameter("z"));
  EXPECT_EQ(parse_target("/v1/kv/..").value().segments.back(), "..");
  for (auto host : {"node:8000", "10.0.0.1", "10.0.0.1.example.org:8000", "[::1]:8000"}) {
    const auto proxied = parse_target("http://" + std::string(host) + "/v1/kv/a?x=1").value();
    EXPECT_EQ(proxied.segments, (std::vector<std::string>{"v1", "kv", "a"})) << host;
    EXPECT_EQ(proxied.parameter("x"), "1") << host;
  }
  EXPECT_EQ(parse_target("http://node?x=1").value().parameter("x"), "1");
  EXPECT_FALSE(parse_target("http://node/a#b"));
  EXPECT_FALSE(parse_target("node/a"));
}

TEST(http_target, splits_plain_paths_as_boost_url_does) {
  auto random = random_numbers();
  // Slashes and dots are frequent, because segments that are empty, "." or ".." are the special cases.
  constexpr std::string_view characters{"////////......aZ0-_~!$&'()*+,;=:@"};
  for (int i = 0; i < 20'000; ++i) {
    std::string path(1 + random() % 12, '/');
    for (std::size_t at = 1; at < path.size(); ++at)
      path[at] = characters[random() % characters.size()];
    const auto parsed = boost::urls::parse_origin_form(path);
    ASSERT_TRUE(parsed) << path;
    std::vector<std::string> expected;
    for (auto segment : parsed->encoded_segments())
      expected.push_back(segment.decode());
    const auto target = parse_target(path);
    ASSERT_TRUE(target) << path;
    ASSERT_EQ(target->segments, expected) << path;
    ASSERT_TRUE(target->parameters.empty()) << path;
  }
}

TEST(http_target, takes_characters_that_clients_do_not_encode) {
  const auto target = parse_target("/v1/kv/a|b[^]?q=a|b^`{c}[d]\\&filter=\"x\"<2>1").value();
  EXPECT_EQ(target.segments.back(), "a|b[^]");
  EXPECT_EQ(target.parameter("q"), "a|b^`{c}[d]\\");
  EXPECT_EQ(target.parameter("filter"), "\"x\"<2>1");
  EXPECT_EQ(parse_target("http://[::1]:8000/v1/search?q=[a]").value().parameter("q"), "[a]");
  for (std::string_view bad :
       {"/v1/search?q=a b", "/v1/search?q=a|b%", "/v1/search?q=a|b%7", "/v1/search?q=%7x",
        "/v1/search?q=a|b#c", "/v1/kv/\t", "/v1/kv/\x7f", "/v1/kv/|\xc3\xa4", "v1|kv", "|"})
    EXPECT_FALSE(parse_target(bad)) << bad;
}

TEST(http_cursor, survives_encoding_and_detects_damage) {
  auto random = random_numbers();
  const auto bytes = [&](std::size_t max) {
    std::string text(random() % (max + 1), '\0');
    for (auto& c : text)
      c = static_cast<char>(random());
    return text;
  };
  for (int i = 0; i < 500; ++i) {
    const range_cursor cursor{revision_t{random()}, bytes(40), bytes(40), random() % 2 == 0,
                              static_cast<std::uint32_t>(random())};
    auto text = write_cursor(cursor);
    EXPECT_EQ(read_cursor(text), cursor);
    const auto place = random() % text.size();
    const auto before = text[place];
    text[place] = static_cast<char>(random());
    EXPECT_EQ(read_cursor(text).has_value(), text[place] == before);
    EXPECT_FALSE(read_cursor(bytes(60)));
  }
}

TEST(json_vector, is_a_list_of_numbers_or_the_base64_of_float32) {
  const auto read = [](const std::string& vector) {
    return read_json(R"({"vector": )" + vector + R"(, "further_vectors": [)" + vector + R"(], "a": "\"\\"})",
                     8);
  };
  for (const auto* vector : {"[1e-60 , 1, -0.25E+1]", R"({"base64": "AAAAAAAAgD8AACDA"})"}) {
    const auto members = read(vector).value().children;
    EXPECT_EQ(members[0].numbers, (std::vector<float>{0, 1, -2.5})) << vector;
    EXPECT_EQ(members[1].children.at(0).numbers, members[0].numbers);
    EXPECT_EQ(members[2].text, "\"\\");
  }
  const std::pair<std::string, const char*> mistakes[] = {
      {"[null]", "not a number"},
      {"[1e39]", "too large"},
      {R"({"base64": ""})", "is empty"},
      {R"({"base64": "AAAA"})", "4 bytes"},
      {R"({"base64": 1})", "4 bytes"},
      {R"({"base64": "AADAfw=="})", "not finite"},
      {R"({"base64": ")" + std::string(32'000, 'A') + "\"}", "more than 4096"}};
  for (const auto& [vector, cause] : mistakes)
    EXPECT_NE(read(vector).error().detail.find(cause), std::string::npos) << cause;
}

} // namespace
} // namespace troupe::net::http_text_tests
