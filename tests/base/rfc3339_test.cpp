#include "base/rfc3339.hpp"

#include <gtest/gtest.h>

namespace troupe::rfc3339_tests {
namespace {

TEST(rfc3339, reads_days_and_times) {
  constexpr std::int64_t noon = 1'717'243'200'000'000; // 2024-06-01T12:00:00Z
  EXPECT_EQ(parse_rfc3339("1970-01-01"), 0);
  EXPECT_EQ(parse_rfc3339("2024-06-01"), noon - 12 * 3'600'000'000LL);
  for (auto* same : {"2024-06-01T12:00:00Z", "2024-06-01t12:00:00z", "2024-06-01 12:00:00",
                     "2024-06-01T14:00:00+02:00", "2024-06-01T06:30:00-05:30", "2024-06-01T12:00:00.000Z"})
    EXPECT_EQ(parse_rfc3339(same), noon) << same;
  EXPECT_EQ(parse_rfc3339("2024-06-01T12:00:00.0000015Z"), noon + 1);
  EXPECT_EQ(parse_rfc3339("2024-06-01T11:59:60Z"), noon);
  EXPECT_EQ(parse_rfc3339("1969-12-31T23:59:59.5Z"), -500'000);
}

TEST(rfc3339, reads_what_databases_print) {
  for (const auto* same :
       {"2024-06-01 12:00:00+00", "2024-06-01 14:00:00+0200", "2024-06-01 07:00:00.000-05",
        "2024-06-01 17:30:00.0000000 +05:30", "2024-06-01 12:00:00 UTC", "2024-06-01T12:00",
        "2024-06-01 12:00:00 +0000 UTC", "2024-06-01 12:00:00,000", "2024-06-01T12:00Z"})
    EXPECT_EQ(parse_rfc3339(same), parse_rfc3339("2024-06-01T12:00:00Z")) << same;
}

TEST(rfc3339, reads_what_programming_languages_and_mail_print) {
  for (const auto* same :
       {"Sat Jun  1 12:00:00 UTC 2024", "01/Jun/2024:14:00:00 +0200", "Sat Jun 1 14:00:00 2024 +0200",
        "Sat Jun 01 12:00:00 +0000 2024", "2024-06-01 14:00:00 +0200 CEST m=+0.001",
        "2024-06-01T14:00:00+02:00[Europe/Paris]", "2024-06-01T12:00Z[UTC][u-ca=hebrew]",
        "2024-06-01 14:00:00 +0200 CEST", "2024-06-01 15:00:00 +0300 +03", "2024-06-01 14:00:00 GMT+02:00",
        "2024-06-01 07:00 UTC-5", "2024-06-01 12:00:00 Z", "20240601T120000Z", "20240601T1400+0200",
        "Sat, 1 Jun 2024 14:00:00 +0200", "Sat, 01 Jun 2024 12:00:00 GMT",
        "Sat Jun 01 2024 14:00:00 GMT+0200 (Central European Summer Time)"})
    EXPECT_EQ(parse_rfc3339(same), parse_rfc3339("2024-06-01T12:00:00Z")) << same;
  for (const auto* bad : {"2024-06-01T14:00:00[Europe/Paris]", "2024-06-01T14:00:00+02:00[Europe",
                          "20240601T120000", "2024-06-01 12:00Z was late", "Sat, 31 Jun 2024 12:00:00 GMT",
                          "Sat, 01 Jux 2024 12:00:00 GMT", "Sat, 01 Jun 2024 12:00:00"})
    EXPECT_FALSE(parse_rfc3339(bad)) << bad;
}

TEST(rfc3339, refuses_what_is_no_time) {
  for (auto* bad :
       {"", "2024", "2024-06", "2024-6-1", "2024-02-30", "2023-02-29", "2024-13-01", "2024-06-01T",
        "2024-06-01T12", "2024-06-01 12:00 ", "2024-06-01 12:00+020", "2024-06-01 12:00 CET",
        "2024-06-01T24:00:00Z", "2024-06-01T12:00:00.", "2024-06-01T12:00:00+2", "2024-06-01T12:00:00Zx",
        "01.06.2024", "2024-06-01x", "2024-06-01T12:00:00+02:60"})
    EXPECT_FALSE(parse_rfc3339(bad)) << bad;
}

} // namespace
} // namespace troupe::rfc3339_tests
