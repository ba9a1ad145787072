// Warnings travel in answers from feature level 10 on, and nowhere else.

#include "command/codec.hpp"

#include <gtest/gtest.h>

namespace troupe::write_warnings_tests {
namespace {

TEST(warnings_of_a_write, warnings_are_sent_to_clients_but_not_stored_with_the_result) {
  const command_result plain;
  auto warned = plain;
  warned.warnings = {"one", "two"};
  const std::vector<answer> answers{{1, warned}};
  EXPECT_EQ(decode_answers(encode_answers(answers)).value(), answers);
  EXPECT_EQ(encode_result(warned), encode_result(plain));
}

} // namespace
} // namespace troupe::write_warnings_tests
