#include "formats/json/writer.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <vector>

namespace troupe::net::json_writer_tests {
namespace {

TEST(json_writer, sets_commas_between_members_and_elements_at_every_depth) {
  const std::vector<std::vector<int>> rows{{}, {1, -2}, {}};
  EXPECT_EQ(json_object([](json_writer&) {}), "{}");
  EXPECT_EQ(
      json_object([&](json_writer& out) {
        out.member("empty").object([] {});
        out.objects("rows", rows, [&](auto& row) { out.add("of", row).add("size", row.size()); });
        out.add("last", true);
      }),
      R"({"empty":{},"rows":[{"of":[],"size":0},{"of":[1,-2],"size":2},{"of":[],"size":0}],"last":true})");
}

TEST(json_writer, names_and_strings_are_escaped_and_invalid_utf8_becomes_base64) {
  const std::string name = "a\":1,\"b\n";
  EXPECT_EQ(json_object([&](json_writer& out) { out.add(name, name).add("key", json_bytes{"\xff"}); }),
            R"({"a\":1,\"b\n":"a\":1,\"b\n","key":{"base64":"/w=="}})");
}

TEST(json_writer, each_type_keeps_its_kind_and_its_digits) {
  std::string text = "before ";
  json_writer out{text};
  out.array([&] {
    out.add("text").add(false).add(nullptr).add(std::uint8_t{7}).add(UINT64_MAX).add(INT64_MIN);
    out.add(0.1F).add(0.1).add(std::numeric_limits<double>::infinity());
    out.add(or_null(0)).add(or_null(std::string{"x"})).add(json_raw{"1.50"});
  });
  EXPECT_EQ(
      text,
      R"(before ["text",false,null,7,18446744073709551615,-9223372036854775808,0.1,0.1,null,null,"x",1.50])");
}

} // namespace
} // namespace troupe::net::json_writer_tests
