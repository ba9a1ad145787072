#include "tests/config/config_support.hpp"

#include <gmock/gmock.h>

namespace troupe::config::read_replica_tests {
namespace {

using ::testing::HasSubstr;

testing::start replica() {
  testing::start s;
  s.flags.config = "c.toml";
  s.files["c.toml"] =
      testing::three_nodes + "[read_replicas]\nallow = true\n[backup]\ntarget = \"/backups\"\n";
  s.variables = {{"TROUPE_READ_REPLICA", "true"}, {"TROUPE_NODE_ID", "r1"}, {"TROUPE_PORT", "8003"}};
  return s;
}

TEST(read_replica, a_replica_takes_its_identity_from_variables_or_from_a_node_of_the_file) {
  auto s = replica();
  const auto node = s.load().value();
  EXPECT_TRUE(node.is_read_replica && node.join && node.notices.empty() && node.backup.to.target.empty());
  EXPECT_EQ(node.peer.port, 7003);
  EXPECT_EQ(node.others().size(), 3U);
  s.flags.node = "n2";
  EXPECT_EQ(s.load().value().peer.port, 7001);
}

TEST(read_replica, needs_the_setting_an_id_of_its_own_and_a_cluster) {
  auto s = replica();
  s.files["c.toml"] = testing::three_nodes;
  EXPECT_THAT(s.problems(), HasSubstr("needs [read_replicas] allow = true"));
  s.flags.config.reset();
  EXPECT_THAT(s.problems(), HasSubstr("--read-replica: needs the address of a member"));
  s = replica();
  s.variables["TROUPE_NODE_ID"] = "n1";
  EXPECT_THAT(s.problems(), HasSubstr("is the id of two nodes"));
  s.variables.erase("TROUPE_NODE_ID");
  EXPECT_THAT(s.problems(), HasSubstr("--node-id: is needed"));
  s.flags.form_or_join = true;
  EXPECT_THAT(s.problems(), HasSubstr("cannot be given together with TROUPE_READ_REPLICA"));
}

} // namespace
} // namespace troupe::config::read_replica_tests
