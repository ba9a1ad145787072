// Defaults that depend on the memory of the machine.

#include "config/units.hpp"
#include "tests/config/config_support.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::config::memory_tests {
namespace {

using ::testing::HasSubstr;
using testing::start;
using testing::three_nodes;

node_config with_memory(std::uint64_t bytes, const std::string& text = "", bool by_control_group = false) {
  start s;
  s.flags.config = "c.toml";
  if (text.find("[[node]]") != std::string::npos) s.flags.node = "n1";
  s.files["c.toml"] = text;
  s.memory = {bytes, by_control_group};
  return s.load().value();
}

TEST(memory, the_quota_is_three_quarters_of_it_and_history_a_40th) {
  const auto node = with_memory(8 * GiB);
  EXPECT_EQ(node.limits.memory_quota_bytes, 6 * GiB);
  EXPECT_EQ(node.base_quota_bytes, 2 * GiB);
  EXPECT_EQ(node.storage.history_keep_bytes, 2 * GiB / 10 / 1024 * 1024);
  EXPECT_TRUE(node.notices.empty());
}

TEST(memory, the_quota_follows_only_a_limit_that_protects_the_node_and_never_falls) {
  for (const auto& [limit, quota] : {std::pair{"1GiB", 2U}, {"4GiB", 3U}, {"9GiB", 2U}})
    EXPECT_EQ(with_memory(8 * GiB, "[limits]\nmemory_limit_bytes = \"" + std::string{limit} + "\"\n")
                  .limits.memory_quota_bytes,
              quota * GiB);
}

TEST(memory, has_a_cache_only_for_values_on_disk) {
  const auto node = with_memory(8 * GiB, "[storage]\nvalues = \"disk\"\n");
  EXPECT_EQ(node.storage.value_cache_bytes, 256 * MiB);
  EXPECT_EQ(with_memory(8 * GiB, describe(node)).storage, node.storage);
  EXPECT_THAT(parse_cluster("[storage]\nvalue_cache_bytes = \"1GiB\"\n", "c.toml").error().detail,
              HasSubstr("needs values = \"disk\""));
}

TEST(memory, is_shared_by_the_nodes_of_one_machine) {
  EXPECT_EQ(with_memory(12 * GiB, three_nodes).limits.memory_quota_bytes, 3 * GiB);
}

TEST(memory, the_limit_is_the_share_of_a_node_unless_the_file_names_one) {
  EXPECT_EQ(with_memory(256 * MiB, "", true).limits.memory_limit_bytes, 256 * MiB);
  EXPECT_EQ(with_memory(12 * GiB, three_nodes).limits.memory_limit_bytes, 4 * GiB);
  EXPECT_EQ(with_memory(4 * GiB, "[limits]\nmemory_limit_bytes = \"1GiB\"\n").limits.memory_limit_bytes, GiB);
  EXPECT_EQ(with_memory(0).limits.memory_limit_bytes, GiB * 1024 * 64) << "as good as none";
}

TEST(memory, a_limit_that_cannot_protect_the_node_is_worth_a_notice) {
  const auto node = with_memory(4 * GiB, "[limits]\nmemory_limit_bytes = \"8GiB\"\n");
  ASSERT_EQ(node.notices.size(), 1u);
  EXPECT_THAT(node.notices[0], HasSubstr("memory_limit_bytes (8GiB) is above the 4GiB"));
}

TEST(memory, what_the_file_says_counts) {
  const auto node = with_memory(4 * GiB, "[limits]\nmemory_quota_bytes = \"1GiB\"\n");
  EXPECT_EQ(node.limits.memory_quota_bytes, GiB);
  EXPECT_EQ(node.storage.history_keep_bytes, GiB / 10 / 1024 * 1024);
  const auto other = with_memory(4 * GiB, "[storage]\nhistory_keep_bytes = \"7MiB\"\n");
  EXPECT_EQ(other.limits.memory_quota_bytes, 3 * GiB);
  EXPECT_EQ(other.storage.history_keep_bytes, 7 * MiB);
}

TEST(memory, is_never_too_little_for_a_start) {
  for (std::uint64_t bytes : std::vector<std::uint64_t>{0, 1, 5 * MiB, 100 * MiB}) {
    const auto node = with_memory(bytes);
    EXPECT_GE(node.limits.memory_quota_bytes, 16 * MiB) << bytes;
    EXPECT_GE(node.storage.history_keep_bytes, MiB) << bytes;
  }
}

TEST(memory, a_quota_that_leaves_nothing_is_worth_a_notice) {
  const auto node = with_memory(4 * GiB, "[limits]\nmemory_quota_bytes = \"4GiB\"\n");
  ASSERT_EQ(node.notices.size(), 1u);
  EXPECT_THAT(node.notices[0], HasSubstr("memory_quota_bytes (4GiB) leaves little of the 4GiB"));
}

TEST(memory, is_described) {
  const auto text = describe(with_memory(4 * GiB, "", true));
  EXPECT_THAT(text, HasSubstr("\n# memory: 4GiB, as much as its control group allows\n"));
  EXPECT_THAT(text, HasSubstr("\nmemory_quota_bytes = \"3GiB\"  # default: three quarters"));
  EXPECT_THAT(describe(with_memory(4 * GiB)), HasSubstr("\n# memory: 4GiB of this machine\n"));
}

} // namespace
} // namespace troupe::config::memory_tests
