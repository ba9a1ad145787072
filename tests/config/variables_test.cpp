#include "tests/config/config_support.hpp"

#include <gmock/gmock.h>

namespace troupe::config::variables_tests {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

testing::start with(const std::map<std::string, std::string>& variables) {
  testing::start s;
  for (const auto& [name, value] : variables)
    s.variables[s.flags.variable_names.emplace_back("TROUPE_" + name)] = value;
  return s;
}

TEST(variables, variables_set_the_same_options_as_flags_and_flags_override_them) {
  auto s = with({{"PEER_HOST", "127.0.0.2"},
                 {"PEER_PORT", "7100"},
                 {"LOG_LEVEL", "warn"},
                 {"JOIN", "0"},
                 {"FORM_OR_JOIN", "True"},
                 {"INITIAL_ADMIN_TOKEN_FILE", "f"},
                 {"NODE_ID", "a"},
                 {"PEERS", "localhost:8001,localhost:8002"}});
  s.variables["DB_ADMIN_TOKEN_FILE"] = "g";
  const auto node = s.load().value();
  EXPECT_EQ(node.peer, (address{"127.0.0.2", 7100}));
  EXPECT_EQ(to_string(node.log.level), "warn");
  EXPECT_TRUE(node.form_or_join && !node.join);
  EXPECT_EQ(node.initial_admin_token_file, "f");
  EXPECT_THAT(node.notices, ElementsAre());
  s.flags.peer_port = "7200";
  EXPECT_EQ(s.load()->peer.port, 7200);
}

TEST(variables, override_the_table_access_in_both_directions) {
  auto s = with({{"TRUSTED_NETWORK", "false"}, {"ALLOW_PLAINTEXT_CREDENTIALS", "1"}});
  s.flags.config = "c.toml";
  s.files["c.toml"] = "[access]\ntrusted_network = true\n";
  EXPECT_EQ(s.load().value().access, (access_settings{false, true}));
  EXPECT_THAT(s.load().value().notices, ElementsAre());
}

TEST(variables, are_named_in_errors) {
  for (const std::string name : {"PEER_HOST", "PEER_PORT", "LOG_LEVEL", "JOIN", "TRUSTED_NETWORK",
                                 "ADMIN_TOKEN_FILE", "INITIAL_ADMIN_TOKEN_FILE"})
    EXPECT_THAT(with({{name, ""}}).problems(), HasSubstr("TROUPE_" + name + ": "));
}

TEST(variables, unknown_and_kubernetes_variables_get_a_warning) {
  const auto s = with({{"HOST", "0.0.0.0"},
                       {"TOKEN", "t"},
                       {"SERVICE_HOST", "10.0.0.1"},
                       {"SERVICE_PORT_HTTPS", "8000"},
                       {"PORT_8000_TCP_PORT", "8000"},
                       {"PEERS_PORT", "tcp://10.0.0.1:7000"},
                       {"PEER_PORT", "tcp://10.0.0.1:7000"}});
  EXPECT_THAT(s.load().value().notices,
              ElementsAre(HasSubstr("TROUPE_HOST"), HasSubstr("comes from Kubernetes")));
}

} // namespace
} // namespace troupe::config::variables_tests
