#include "tests/config/config_support.hpp"

#include "config/text_keys.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::config::text_keys_tests {
namespace {

/// The settings of a file with this key.
cluster_config with(const text_key& row, const std::string& line) {
  // `metric` is valid only for some providers.
  const std::string before = row.key == "metric" ? "provider = 'client'\nname = 'm'\ndimension = 3\n" : "";
  const auto parsed = parse_cluster("[" + std::string{row.section} + "]\n" + before + line, "c.toml");
  EXPECT_TRUE(parsed) << parsed.error().detail;
  return parsed ? *parsed : cluster_config{};
}

TEST(text_keys, writing_out_a_default_changes_nothing) {
  for (const auto& row : text_keys()) {
    if (!row.fallback.starts_with('`')) continue;
    const auto value = row.fallback.substr(1, row.fallback.size() - 2);
    const auto written = with(row, std::string{row.key} + " = " + std::string{value});
    const auto omitted = with(row, "");
    EXPECT_EQ(static_cast<const settings&>(written), static_cast<const settings&>(omitted)) << row.key;
    EXPECT_EQ(written.name, omitted.name);
  }
}

TEST(text_keys, every_key_refuses_a_number_and_is_named_in_the_error) {
  for (const auto& row : text_keys()) {
    const std::string section{row.section};
    const auto header = section == "node" ? "[[node]]" : "[" + section + "]";
    const auto parsed = parse_cluster(header + "\n" + std::string{row.key} + " = 1\n", "c.toml");
    ASSERT_FALSE(parsed) << section << "." << row.key;
    EXPECT_THAT(parsed.error().detail,
                ::testing::HasSubstr("c.toml:2: " + section + "." + std::string{row.key} + ": is "));
  }
}

} // namespace
} // namespace troupe::config::text_keys_tests
