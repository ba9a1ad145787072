// Signing keys.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_29_tests {
namespace {

TEST(level_29, its_commands_round_trip_and_need_it) {
  for (const auto& c : samples::level_29_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), levels::signing_keys);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
}

TEST(level_29, the_id_of_a_key_fits_into_a_path_and_a_line_of_the_log) {
  for (const auto* id : {"k", "-Zx_9", "2027-01.a", "urn:k=1+"})
    EXPECT_TRUE(validate({remove_signing_key{"app", id}})) << id;
  for (const std::string id : {"", "..", "a/b", "a b", "a\n", "\"", "\xc3\xa4"})
    EXPECT_FALSE(validate({remove_signing_key{"app", id}})) << id;
}

} // namespace
} // namespace troupe::level_29_tests
