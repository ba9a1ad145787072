#include "program/command_line.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace troupe::client::command_line_tests {
namespace {

using ::testing::HasSubstr;

/// A program with a command, both with options.
class command_line_test : public ::testing::Test {
protected:
  command_line_test() {
    app.add_option("--folder", folder, "a text");
    app.add_flag("--check", check, "a flag");
    auto* put = app.add_subcommand("put", "a command");
    put->fallthrough();
    put->add_option("KEY", key)->required();
    put->add_option("VALUE", value);
    put->add_option("--limit", limit, "a number")->transform(CLI::Validator{read_natural_number, ""});
    put->add_flag("--json", json, "a flag");
  }

  /// What is wrong, or "".
  std::string parse(std::vector<const char*> arguments) {
    arguments.insert(arguments.begin(), "program");
    try {
      parse_command_line(app, static_cast<int>(arguments.size()), arguments.data());
    } catch (const CLI::ParseError& e) {
      return e.what();
    }
    return {};
  }

  CLI::App app{"Tests", "program"};
  std::optional<std::string> folder;
  bool check = false;
  std::string key;
  std::optional<std::string> value;
  std::optional<std::uint64_t> limit;
  bool json = false;
};

TEST_F(command_line_test, an_empty_value_does_not_take_the_next_argument) {
  EXPECT_EQ(parse({"--folder=", "--check"}), "");
  EXPECT_EQ(folder, "");
  EXPECT_TRUE(check);
  EXPECT_EQ(parse({"put", "k", "--folder=", "v"}), "");
  EXPECT_EQ(folder, "");
  EXPECT_EQ(value, "v");
  EXPECT_THAT(parse({"put", "--limit=", "3", "v"}), HasSubstr("--limit: \"\" is not an integer"));
  EXPECT_EQ(parse({"--check="}), "--check takes no value");
}

TEST_F(command_line_test, a_missing_value_is_no_other_option) {
  EXPECT_EQ(parse({"--folder", "--check"}),
            "--folder has no value; if --check is the value, write --folder=--check");
  EXPECT_EQ(parse({"--folder=--check"}), "");
  EXPECT_EQ(folder, "--check");
  EXPECT_FALSE(check);
  EXPECT_EQ(parse({"--folder", "-"}), "");
  EXPECT_EQ(folder, "-");
  EXPECT_THAT(parse({"--folder"}), HasSubstr("--folder"));
}

TEST_F(command_line_test, two_plus_signs_are_an_argument) {
  EXPECT_EQ(parse({"put", "++", "v", "--json"}), "");
  EXPECT_EQ(key, "++");
  EXPECT_EQ(value, "v");
  EXPECT_TRUE(json);
  EXPECT_EQ(parse({"put", "k", "++"}), "");
  EXPECT_EQ(value, "++");
  EXPECT_EQ(parse({"put", "++", "--", "--json"}), "");
  EXPECT_EQ(value, "--json");
}

TEST(read_time, takes_what_a_cluster_file_takes) {
  for (auto [given, expected] :
       {std::pair{"500ms", "500"}, {"10s", "10000"}, {"010m", "600000"}, {"2h", "7200000"}}) {
    std::string text = given;
    EXPECT_EQ(read_time(text), "") << given;
    EXPECT_EQ(text, expected);
  }
  for (std::string bad :
       {"", "10", "s", "-1s", "1.5s", "0x1s", " 1s", "1 s", "1S", "99999999d", "99999999999999999999s"})
    EXPECT_NE(read_time(bad), "") << bad;
}

TEST_F(command_line_test, other_arguments_stay_as_they_are) {
  EXPECT_EQ(parse({"put", "-5", "", "--limit", "010"}), "");
  EXPECT_EQ(key, "-5");
  EXPECT_EQ(value, "");
  EXPECT_EQ(limit, 10u);
  EXPECT_THAT(parse({"put", "k", "--unknown="}), HasSubstr("--unknown"));
  EXPECT_THAT(parse({"put", "k", "-x"}), HasSubstr("-x"));
}

} // namespace
} // namespace troupe::client::command_line_tests
