#include "command/codec.hpp"
#include "command/limits.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace troupe::counter_tests {
namespace {

constexpr auto largest = std::numeric_limits<std::int64_t>::max();
constexpr auto smallest = std::numeric_limits<std::int64_t>::min();

command adding(std::int64_t by) {
  return {{}, {}, transaction{{}, {}, {get_operation{"k"}, increment_operation{"k", by}}}};
}

TEST(counter, reads_numbers_that_come_back_as_they_were) {
  for (std::int64_t n : {std::int64_t{0}, std::int64_t{-1}, std::int64_t{42}, largest, smallest})
    EXPECT_EQ(counter_number(std::to_string(n)), n);
  for (const char* other : {"", " 1", "1 ", "+1", "007", "-0", "-", "1.0", "1e3", "0x1", "one", "\"1\"",
                            "9223372036854775808", "-9223372036854775809"})
    EXPECT_EQ(counter_number(other), std::nullopt) << other;
  EXPECT_EQ(counter_number(std::string_view{"1\0", 2}), std::nullopt);
}

TEST(counter, never_wraps_around) {
  EXPECT_EQ(add_to_counter(largest, -1), largest - 1);
  EXPECT_EQ(add_to_counter(largest, smallest), -1);
  EXPECT_EQ(add_to_counter(largest, 1), std::nullopt);
  EXPECT_EQ(add_to_counter(smallest, -1), std::nullopt);
}

TEST(counter, is_a_command_of_version_5_and_level_3) {
  for (auto by : {std::int64_t{1}, smallest}) {
    auto c = adding(by);
    auto bytes = encode_command(c);
    EXPECT_EQ(bytes.view()[0], 5);
    EXPECT_EQ(encoded_size(c), bytes.size());
    EXPECT_EQ(level_needed(bytes.view()), 3u);
    EXPECT_TRUE(may_grow(c));
    auto decoded = decode_command(bytes.view());
    ASSERT_TRUE(decoded);
    EXPECT_EQ(*decoded, c);
  }
  command_result r;
  r.results = {increment_result{-7}, put_result{true}};
  auto bytes = encode_result(r);
  EXPECT_EQ(encoded_size(r), bytes.size());
  EXPECT_EQ(decode_result(bytes).value(), r);
}

} // namespace
} // namespace troupe::counter_tests
