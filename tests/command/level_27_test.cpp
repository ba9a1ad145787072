// The tags of users, roles and collections.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_27_tests {
namespace {

TEST(level_27, its_commands_round_trip_and_need_it) {
  for (const auto& c : samples::level_27_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), levels::definition_tags);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
}

// The log has tags, so every later build has to compute the same ones.
TEST(level_27, tags_keep_their_values) {
  EXPECT_EQ(tag_of(access_role{"r", {"a/"}, {"b/"}, {permission::monitor}, {{"c", "d"}}}, 27),
            15'210'657'211'034U);
  EXPECT_EQ(tag_of({"r"}, password_hash{{1}, {2}}, 27), 113'537'891'180'869U);
  EXPECT_EQ(tag_of(collection_settings{.prefix = "p/",
                                       .fields = {"title"},
                                       .tie_break = read_tie_break("n:desc").value(),
                                       .rules = {{"q", true, {"p/1"}, {}}}},
                   27),
            14'919'655'982'997U);
}

} // namespace
} // namespace troupe::level_27_tests
