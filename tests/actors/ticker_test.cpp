// The ticker with real time, and with a wall clock that is set back.

#include "actors/cluster/ticker_actor.hpp"

#include <gtest/gtest.h>

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <atomic>
#include <future>

namespace {

std::atomic<bool> wall_clock_is_ahead = false;

} // namespace

/// Replaces the function of the C library for this program, which can then read a wall clock that is an hour
/// ahead of the kernel's. A wait until a time of that clock takes an hour longer, as if the clock had been
/// set back by an hour after the wait began.
extern "C" int clock_gettime(clockid_t id, timespec* now) noexcept {
  const auto outcome = static_cast<int>(::syscall(SYS_clock_gettime, id, now));
  if (id == CLOCK_REALTIME && wall_clock_is_ahead) now->tv_sec += 3'600;
  return outcome;
}

namespace troupe::test::ticker_tests {
namespace {

using std::chrono::seconds;

class ticker_test : public testing::Test {
protected:
  ~ticker_test() override { wall_clock_is_ahead = false; }

  /// An actor that reports when it has got so many ticks.
  ticked receiver(int ticks, std::promise<void>& done) {
    return {system.spawn([ticks, &done](caf::event_based_actor* self) -> caf::behavior {
      auto left = std::make_shared<int>(ticks);
      return {[=, &done](const tick&) {
        if (--*left > 0) return;
        done.set_value();
        self->quit();
      }};
    })};
  }

  caf::actor_system_config config;
  caf::actor_system system{config};
};

TEST_F(ticker_test, goes_on_when_the_wall_clock_is_set_back) {
  wall_clock_is_ahead = true;
  std::promise<void> first, second, ended;
  auto actor = system.spawn<ticker>(ticker_options{5}, std::vector{receiver(3, first)});
  EXPECT_EQ(first.get_future().wait_for(seconds(20)), std::future_status::ready);
  caf::anon_send(actor, tick_these{{receiver(3, second)}});
  EXPECT_EQ(second.get_future().wait_for(seconds(20)), std::future_status::ready);
  actor->attach_functor([&](const caf::error& why) {
    EXPECT_EQ(why, caf::exit_reason::user_shutdown);
    ended.set_value();
  });
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  EXPECT_EQ(ended.get_future().wait_for(seconds(20)), std::future_status::ready);
}

} // namespace
} // namespace troupe::test::ticker_tests
