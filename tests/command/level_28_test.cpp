// The plan in the result of a search.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_28_tests {
namespace {

TEST(level_28, only_a_client_that_knows_it_gets_the_plan) {
  const auto received = [](feature_level level) {
    return std::get<search_result>(
        decode_answers(encode_answers({{1, samples::some_planned()}}, level)).value().at(0).body);
  };
  EXPECT_EQ(received(levels::search_plans), samples::some_planned());
  EXPECT_EQ(received(client_level_oldest), samples::some_found());
}

} // namespace
} // namespace troupe::level_28_tests
