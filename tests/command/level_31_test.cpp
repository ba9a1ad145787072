// Strong entity tags, a kept metric, and JSON Patches without stray members.

#include "command/codec.hpp"
#include "command/json_merge.hpp"
#include "command/json_patch.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

#include <format>
#include <set>

namespace troupe::level_31_tests {
namespace {

constexpr auto level = levels::checked_writes;

TEST(level_31, its_commands_round_trip_and_need_it) {
  for (const auto& c : samples::level_31_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), level);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
}

TEST(level_31, definitions_with_alike_names_have_different_tags) {
  constexpr std::size_t names = 20'000;
  std::set<definition_tag> users;
  std::set<definition_tag> roles;
  std::set<definition_tag> collections;
  for (std::size_t number = 0; number < names; ++number) {
    const auto name = "team-" + std::to_string(number);
    users.insert(tag_of({name}, std::nullopt, level));
    roles.insert(tag_of(access_role{"r", {name}, {}, {}}, level));
    collections.insert(tag_of(collection_settings{name}, level));
  }
  EXPECT_EQ(std::tuple(users.size(), roles.size(), collections.size()), std::tuple(names, names, names));
}

// The log has tags, so every later build has to compute the same ones.
TEST(level_31, tags_keep_their_values) {
  EXPECT_EQ(tag_of({"r"}, password_hash{{1}, {2}}, level), 225'121'582'780'407U);
}

TEST(level_31, every_kind_of_patch_refuses_the_same_stray_members) {
  constexpr std::string_view value =
      R"({"n":1,"stock":{"shop":1},"tags":[],"a.b":{},"stock.old":1,"host":"x"})";
  const std::vector<std::pair<std::string, bool>> names{
      {"stock.shop", true}, {"stock.a.b", true}, {"tags.0", true},     {"a.b.c", true},
      {"stock.old", false}, {"host.com", false}, {"other.com", false}, {"stocks.a", false}};
  for (const auto& [name, is_stray] : names) {
    EXPECT_EQ(merge_json(value, std::format(R"({{"{}":1}})", name), SIZE_MAX).misfit.empty(), !is_stray)
        << name;
    for (const auto* rest :
         {R"("add","value":1)", R"("incr","value":1)", R"("copy","from":"/n")", R"("move","from":"/n")"}) {
      const auto patch = std::format(R"([{{"path":"/{}","op":{}}}])", name, rest);
      const auto steps = read_json_patch(patch).value();
      EXPECT_EQ(patch_json(value, steps, SIZE_MAX, level).code,
                is_stray ? outcome::patch_misfits : outcome::applied)
          << patch;
      EXPECT_EQ(patch_json(value, steps, SIZE_MAX, level - 1).code, outcome::applied)
          << "Logged entries keep their meaning.";
    }
  }
}

} // namespace
} // namespace troupe::level_31_tests
