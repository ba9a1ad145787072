#include "net/transport/loop_turns.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace troupe::net::loop_turns_tests {
namespace {

class loop_turns_test : public testing::Test {
protected:
  loop_turns_test() {
    turns_.post = [this](std::function<void()> turn) { posted_ = std::move(turn); };
  }
  void run(std::size_t bytes, char name) {
    const auto step = [this, name] { done_ += name; };
    turns_.admits(bytes) ? step() : turns_.defer(bytes, step);
  }
  /// Returns the steps since the last call, and begins the next turn.
  std::string end_turn() {
    auto steps = std::exchange(done_, {});
    if (posted_) std::exchange(posted_, nullptr)();
    return steps;
  }

  loop_turns turns_;
  std::function<void()> posted_;
  std::string done_;
};

TEST_F(loop_turns_test, large_steps_take_turns_in_their_order_and_small_ones_pass_them) {
  for (const char name : {'a', 'b', 'c', 'd', 'e'})
    run(loop_turns::turn_bytes / 2, name);
  run(100, 's');
  EXPECT_EQ(end_turn(), "abs");
  run(100 * loop_turns::turn_bytes, 'f');
  EXPECT_EQ(end_turn(), "cd");
  EXPECT_EQ(end_turn(), "ef");
  EXPECT_EQ(end_turn(), "");
  EXPECT_FALSE(posted_) << "An idle loop sleeps.";
}

TEST_F(loop_turns_test, many_small_steps_take_turns_too) {
  constexpr auto in_a_turn = loop_turns::turn_bytes / loop_turns::bytes_of_step;
  for (std::size_t i = 0; i <= in_a_turn; ++i)
    run(0, 's');
  EXPECT_EQ(end_turn().size(), in_a_turn);
  EXPECT_EQ(end_turn(), "s");
}

} // namespace
} // namespace troupe::net::loop_turns_tests
