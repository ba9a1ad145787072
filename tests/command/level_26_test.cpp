// The encodings of the remembered archive, and of a token that does not expire.

#include "command/codec.hpp"
#include "command/request_limits.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_26_tests {
namespace {

TEST(level_26, its_commands_round_trip_and_need_it) {
  for (const auto& c : samples::level_26_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), levels::remembered_archive);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
}

TEST(level_26, a_client_may_forget_the_archive_but_record_none) {
  const command_bounds bounds{100, 100, 1000};
  EXPECT_TRUE(encode_checked({{}, {}, set_archive{}}, bounds));
  EXPECT_FALSE(encode_checked({{}, {}, set_archive{{1, 2}, 3, index_t{4}}}, bounds));
}

TEST(level_26, only_the_first_administrator_may_have_a_token_that_does_not_expire) {
  const add_token lasting{{{1, 2, 3, 4}}, "admin", "first", 1, add_token::never};
  EXPECT_TRUE(validate(access_change{initial_administrator{lasting}}));
  EXPECT_FALSE(validate(access_change{reset_administrator{lasting}}));
  EXPECT_FALSE(validate(access_change{lasting}));
}

} // namespace
} // namespace troupe::level_26_tests
