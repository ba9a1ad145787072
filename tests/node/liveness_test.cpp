#include "node/liveness.hpp"

#include <gtest/gtest.h>

#include <future>

namespace troupe::liveness_tests {
namespace {

void look_for(liveness& alive, std::chrono::seconds time) {
  for (auto left = time / liveness::period; left > 0; --left) {
    alive.look();
    for (const auto before = std::clock(); std::clock() == before;) {
    }
  }
}

TEST(liveness, a_blocked_thread_is_reported_and_a_busy_one_is_not) {
  liveness alive;
  alive.watch_this_thread("busy");
  std::promise<void> release;
  const auto blocked = std::async(std::launch::async, [&] {
    alive.watch_this_thread("stuck");
    release.get_future().wait();
  });
  const auto end = std::chrono::steady_clock::now() + std::chrono::minutes{1};
  while (alive.problem().empty() && std::chrono::steady_clock::now() < end)
    look_for(alive, 2 * liveness::patience);
  EXPECT_TRUE(alive.problem().starts_with("stuck has made no progress")) << alive.problem();
  release.set_value();
  blocked.wait();
}

TEST(liveness, a_hanging_disk_is_reported_after_the_timeout_until_it_recovers) {
  liveness alive;
  alive.disk_hangs(true);
  look_for(alive, liveness::patience - liveness::period);
  EXPECT_EQ(alive.problem(), "");
  alive.look();
  EXPECT_EQ(alive.problem(), "the disk has made no progress for 120 s");
  alive.disk_hangs(false);
  EXPECT_EQ(alive.problem(), "");
}

} // namespace
} // namespace troupe::liveness_tests
