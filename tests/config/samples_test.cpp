// The samples in deploy/ are valid.

#include "tests/config/config_support.hpp"

#include <gtest/gtest.h>

namespace troupe::config::samples_tests {
namespace {

using testing::checkout_file;
using testing::start;

start start_of(const std::string& path, std::optional<std::string> node) {
  start s;
  s.flags.config = path;
  s.flags.node = std::move(node);
  s.files[path] = checkout_file(path);
  return s;
}

TEST(samples, the_cluster_is_that_of_the_quickstart) {
  for (int i = 0; i < 3; ++i) {
    const auto id = "n" + std::to_string(i + 1);
    const auto node = start_of("deploy/cluster.toml", id).load();
    ASSERT_TRUE(node) << node.error().detail;
    EXPECT_EQ(node->http, (address{"127.0.0.1", static_cast<std::uint16_t>(8000 + i)}));
    EXPECT_EQ(node->peer, (address{"127.0.0.1", static_cast<std::uint16_t>(7000 + i)}));
    EXPECT_EQ(node->data_dir, "./troupe-data/" + id);
    EXPECT_FALSE(node->tls);
  }
}

TEST(samples, the_cluster_spells_out_defaults) {
  const auto parsed = parse_cluster(checkout_file("deploy/cluster.toml"), "deploy/cluster.toml");
  ASSERT_TRUE(parsed) << parsed.error().detail;
  settings expected;
  expected.embedding = parsed->embedding;
  EXPECT_EQ(static_cast<const settings&>(*parsed), expected);
}

TEST(samples, those_for_one_machine_search_by_meaning) {
  for (auto path : {"deploy/cluster.toml", "deploy/single.toml"}) {
    const auto parsed = parse_cluster(checkout_file(path), path);
    ASSERT_TRUE(parsed) << parsed.error().detail;
    EXPECT_EQ(parsed->embedding.provider, embedding_provider::builtin);
    EXPECT_EQ(parsed->embedding.model_dir, "./troupe-data/all-MiniLM-L6-v2");
  }
}

TEST(samples, the_tls_cluster_has_a_certificate_a_node) {
  const auto node = start_of("deploy/cluster-tls.toml", "n2").load();
  ASSERT_TRUE(node) << node.error().detail;
  EXPECT_EQ(node->tls, (tls_settings{"/etc/troupe/n2.pem", "/etc/troupe/n2-key.pem", "/etc/troupe/ca.pem"}));
  EXPECT_EQ(node->peer.to_string(), "10.0.0.2:7000");
}

TEST(samples, the_single_node_needs_no_name) {
  const auto node = start_of("deploy/single.toml", {}).load();
  ASSERT_TRUE(node) << node.error().detail;
  EXPECT_EQ(node->members.size(), 1u);
}

TEST(samples, those_of_the_package_and_of_containers_are_valid) {
  for (auto path : {"deploy/debian/cluster.toml", "deploy/compose.toml"}) {
    const auto parsed = parse_cluster(checkout_file(path), path);
    EXPECT_TRUE(parsed) << parsed.error().detail;
  }
}

} // namespace
} // namespace troupe::config::samples_tests
