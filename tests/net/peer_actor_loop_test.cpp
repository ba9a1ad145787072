// Actors, sockets and the timer on one thread.

#include "messages/type_ids.hpp"
#include "net/peers/actor_loop.hpp"
#include "net/peers/middleman.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <gtest/gtest.h>

#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <ctime>
#include <future>
#include <thread>

namespace {

std::atomic<bool> wall_clock_is_ahead = false;

} // namespace

/// Replaces the function of the C library for this program, which can then read a wall clock that is an hour
/// ahead of the kernel's. A wait until a time of that clock takes an hour longer, as if the clock had been
/// set back by an hour after the wait began.
extern "C" int clock_gettime(clockid_t id, timespec* now) noexcept { // NOLINT(readability-inconsistent-*)
  const auto outcome = static_cast<int>(::syscall(SYS_clock_gettime, id, now));
  if (id == CLOCK_REALTIME && wall_clock_is_ahead) now->tv_sec += 3'600;
  return outcome;
}

namespace troupe::net::peer_actor_loop_tests {
namespace {

using namespace std::chrono_literals;

struct loop_config : caf::actor_system_config {
  loop_config() {
    announce_network_messages(*this);
    configure_middleman(*this, {.tls = nullptr, .actor_loop = true});
  }
};

class actor_loop_test : public testing::Test {
protected:
  ~actor_loop_test() override { wall_clock_is_ahead = false; }

  /// Returns a future that becomes ready when the timer has fired `count` times.
  std::future<void> periods(int count) {
    auto done = std::make_shared<std::promise<void>>();
    EXPECT_TRUE(actor_loop::of(system).repeat(2ms, [done, count]() mutable {
      if (--count == 0) done->set_value();
    }));
    return done->get_future();
  }

  static bool comes(const std::future<void>& event) {
    return event.wait_for(20s) == std::future_status::ready;
  }

  loop_config config;
  caf::actor_system system{config};
};

caf::behavior doubler() {
  return {[](int number) { return 2 * number; }};
}

TEST_F(actor_loop_test, actors_run_on_the_thread_of_the_middleman) {
  std::promise<std::thread::id> ran_on;
  system.spawn([&] { ran_on.set_value(std::this_thread::get_id()); });
  EXPECT_EQ(ran_on.get_future().get(), system.middleman().backend().thread_id());
}

/// Each request finds the loop asleep, falling asleep or awake; a lost wake-up would leave one unanswered.
TEST_F(actor_loop_test, messages_from_other_threads_always_wake_the_loop) {
  const auto callers = std::vector{system.spawn(doubler), system.spawn(doubler)};
  std::atomic<int> answered = 0;
  std::vector<std::jthread> threads;
  threads.reserve(callers.size());
  for (const auto& to : callers)
    threads.emplace_back([&] {
      const caf::scoped_actor self{system};
      for (int number = 0; number < 2'000; ++number)
        self->request(to, 20s, number)
            .receive([&](int twice) { answered += twice == 2 * number ? 1 : 0; },
                     [&](const caf::error&) { number = 2'000; });
    });
  threads.clear();
  EXPECT_EQ(answered, 4'000);
}

TEST_F(actor_loop_test, an_actor_that_always_has_messages_starves_neither_actors_nor_the_timer) {
  const auto busy = system.spawn([](caf::event_based_actor* self) -> caf::behavior {
    self->send(self, 0);
    return {[self](int same) { self->send(self, same); }};
  });
  EXPECT_TRUE(comes(periods(3)));
  EXPECT_EQ(caf::make_function_view(system.spawn(doubler), caf::duration{20s})(21)->get_as<int>(0), 42);
  caf::anon_send_exit(busy, caf::exit_reason::kill);
}

TEST_F(actor_loop_test, a_turn_takes_all_messages_that_wait) {
  int handled = 0;
  std::promise<int> handled_before_next;
  const auto first = system.spawn([&]() -> caf::behavior { return {[&](int) { ++handled; }}; });
  system.spawn([&](caf::event_based_actor* self) {
    for (int number = 0; number < 1'000; ++number)
      self->send(first, number);
    self->spawn([&] { handled_before_next.set_value(handled); });
  });
  EXPECT_EQ(handled_before_next.get_future().get(), 1'000);
}

TEST_F(actor_loop_test, the_timer_goes_on_when_the_wall_clock_is_set_back) {
  const auto before = periods(3);
  EXPECT_TRUE(comes(before));
  wall_clock_is_ahead = true;
  EXPECT_TRUE(comes(periods(3)));
}

/// Sizes around the read-ahead buffer, and above what a socket takes at once.
TEST_F(actor_loop_test, frames_of_any_size_arrive_whole_and_in_order) {
  const auto echo = system.spawn([](node_port_actor::pointer) -> node_port_actor::behavior_type {
    return {[](const client_requests&) {},
            [](const link_hello& hello,
               const caf::strong_actor_ptr& from) -> caf::result<link_hello, caf::strong_actor_ptr> {
              return {hello, from};
            }};
  });
  const auto port = publish_port(system, echo, "127.0.0.1", 0, {}).value();
  loop_config other_config;
  caf::actor_system other{other_config};
  const auto dialer = spawn_dialer(other, {});
  const caf::scoped_actor self{other};
  node_port_actor remote;
  self->request(dialer, 20s, dial_request{"127.0.0.1", port})
      .receive([&](const caf::strong_actor_ptr& found) { remote = caf::actor_cast<node_port_actor>(found); },
               [](const caf::error& e) { ADD_FAILURE() << to_string(e); });
  std::vector<std::string> texts{"", "a", "b"};
  texts.back().resize(12'000'000, 'b');
  for (std::size_t size = 16'000; size < 16'500; ++size)
    texts.emplace_back(size, static_cast<char>(size));
  texts.insert(texts.end(), 300, "short");
  for (const auto& text : texts)
    self->send(remote, link_hello{.from = text, .to = {}}, caf::strong_actor_ptr{});
  std::vector<std::string> echoed;
  for (bool silent = false; !silent && echoed.size() < texts.size();)
    self->receive(
        [&](link_hello& hello, const caf::strong_actor_ptr&) { echoed.push_back(std::move(hello.from)); },
        caf::after(20s) >> [&] { silent = true; });
  EXPECT_TRUE(echoed == texts) << echoed.size() << " of " << texts.size();
  caf::anon_send_exit(dialer, caf::exit_reason::kill);
  caf::anon_send_exit(echo, caf::exit_reason::kill);
}

} // namespace
} // namespace troupe::net::peer_actor_loop_tests
