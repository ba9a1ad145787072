// JSON Patch.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_30_tests {
namespace {

TEST(level_30, its_commands_round_trip_and_need_it) {
  for (const auto& c : samples::level_30_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), levels::json_patch);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
}

TEST(level_30, an_older_format_version_cannot_carry_a_json_patch) {
  std::string bytes{encode_command(samples::level_30_commands().front()).view()};
  bytes.front() = static_cast<char>(command_format_version_signing_keys);
  EXPECT_FALSE(decode_command(bytes));
}

TEST(level_30, many_of_its_results_round_trip) {
  command_result r;
  r.results.assign(1'000, json_patch_result{});
  EXPECT_EQ(decode_result(encode_result(r)).value(), r);
}

} // namespace
} // namespace troupe::level_30_tests
