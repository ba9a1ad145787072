// Shared immutable bytes, used by actors on several threads.

#include "base/blob.hpp"

#include <gtest/gtest.h>

#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace troupe::blob_tests {
namespace {

TEST(blob, copies_share_the_bytes) {
  std::string bytes = "some bytes";
  blob one{bytes};
  blob two = one;
  bytes = "others";
  EXPECT_EQ(one.view(), "some bytes");
  EXPECT_EQ(two.view().data(), one.view().data());
  one = blob{bytes};
  EXPECT_EQ(two.view(), "some bytes");
  EXPECT_EQ(one.view(), "others");
}

TEST(blob, is_equal_by_content) {
  EXPECT_EQ(blob{"x"}, blob{"x"});
  EXPECT_NE(blob{"x"}, blob{"y"});
  EXPECT_EQ(blob{}, blob{""});
  EXPECT_NE(blob{}, blob{std::string(1, '\0')});
}

TEST(blob, survives_self_assignment_and_is_empty_after_a_move) {
  blob one{"kept"};
  auto& same = one;
  one = same;
  EXPECT_EQ(one.view(), "kept");
  blob two = std::move(one);
  EXPECT_TRUE(one.empty());
  EXPECT_EQ(two.view(), "kept");
}

/// Meant for the thread sanitizer: the last owner may free the bytes on any thread.
TEST(blob, is_held_by_several_threads_at_once) {
  constexpr int threads = 4;
  constexpr int rounds = 200;
  for (int round = 0; round < rounds; ++round) {
    std::vector<std::thread> running;
    blob shared{std::string(100, 'x')};
    for (int i = 0; i < threads; ++i)
      running.emplace_back([mine = shared] {
        auto other = mine;
        EXPECT_EQ(other.view(), std::string(100, 'x'));
      });
    shared = {};
    for (auto& t : running)
      t.join();
  }
}

} // namespace
} // namespace troupe::blob_tests
