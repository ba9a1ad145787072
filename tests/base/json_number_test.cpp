#include "base/json_number.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <vector>

namespace troupe::json_number_tests {
namespace {

std::string rewritten(std::string_view text) {
  return to_text(parse_json_number(text).value());
}

TEST(json_number, is_strict) {
  for (const char* good : {"0", "-0", "10", "1.5", "-2e5", "1E+2", "0.0"})
    EXPECT_TRUE(is_json_number(good)) << good;
  for (const char* bad : {"", "-", "+1", "01", "1.", ".1", "1e", "inf", "nan", "0x1", "1 ", "1,5"})
    EXPECT_FALSE(is_json_number(bad)) << bad;
  EXPECT_EQ(parse_json_number("2.5e1"), 25.0);
  EXPECT_EQ(parse_json_number("1e400"), std::nullopt);
}

TEST(json_number, orders_whole_numbers_of_64_bits_exactly) {
  const std::vector<std::string_view> ascending{"-1e300",
                                                "-9223372036854775808",
                                                "-9223372036854775807",
                                                "-9007199254740993",
                                                "-9007199254740992",
                                                "-1.5",
                                                "0",
                                                "1e-7",
                                                "0.1",
                                                "1",
                                                "9007199254740992",
                                                "9007199254740993",
                                                "4223372036854775806",
                                                "4223372036854775807",
                                                "4223372036854775808",
                                                "18446744073709551614",
                                                "18446744073709551615",
                                                "18446744073709551616",
                                                "1e300"};
  for (std::size_t i = 0; i < ascending.size(); ++i)
    for (std::size_t k = 0; k < ascending.size(); ++k) {
      const auto left = parse_json_number(ascending[i]).value();
      const auto right = parse_json_number(ascending[k]).value();
      EXPECT_EQ(left < right, i < k) << ascending[i] << ", " << ascending[k];
      EXPECT_EQ(left == right, i == k) << ascending[i] << ", " << ascending[k];
    }
}

TEST(json_number, is_written_as_people_write_it) {
  for (const char* as_it_is :
       {"0", "100000", "-100000", "0.0001", "19.5", "9007199254740993", "-9223372036854775808",
        "18446744073709551615", "100000000000000000000", "1e+22", "1.5e-07"})
    EXPECT_EQ(rewritten(as_it_is), as_it_is);
  EXPECT_EQ(rewritten("1e5"), "100000");
  EXPECT_EQ(rewritten("19.50"), "19.5");
  EXPECT_EQ(rewritten("-0.0"), "0");
  EXPECT_EQ(rewritten("1.0"), "1");
}

TEST(json_number, keeps_its_value_as_a_text) {
  for (int exponent = -320; exponent <= 307; ++exponent)
    for (const double digits : {1.0, -1.0, 1.2345678901234567, 9.999999999999999}) {
      const json_number number{digits * std::pow(10.0, exponent)};
      const auto text = to_text(number);
      ASSERT_TRUE(is_json_number(text)) << text;
      if (std::isnormal(number.nearest)) { // closer to zero, parse_json_number() may refuse it
        EXPECT_EQ(parse_json_number(text), number) << text;
      }
    }
}

} // namespace
} // namespace troupe::json_number_tests
