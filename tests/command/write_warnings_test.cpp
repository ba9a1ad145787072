// Warnings travel in answers from feature level 10 on, and nowhere else.

#include "command/codec.hpp"

#include <gtest/gtest.h>

namespace troupe::write_warnings_tests {
namespace {

TEST(warnings_of_a_write, reach_new_clients_and_are_not_remembered) {
  const command_result plain;
  auto warned = plain;
  warned.warnings = {"one", "two"};
  const std::vector<answer> answers{{1, warned}};
  EXPECT_EQ(decode_answers(encode_answers(answers, levels::search_warnings)).value(), answers);
  EXPECT_EQ(encode_answers(answers, 9), encode_answers({{1, plain}}, 9));
  EXPECT_EQ(encode_result(warned), encode_result(plain));
}

} // namespace
} // namespace troupe::write_warnings_tests
