// Which thread runs an actor that may borrow the thread of a sender.

#include "node/timed_actor.hpp"

#include <gtest/gtest.h>

#include <numeric>
#include <thread>

namespace troupe::borrowing_actor_tests {
namespace {

/// The parameter says whether the actor has a thread of its own. Its messages are numbers, of which the even
/// ones are light.
class borrowing : public testing::TestWithParam<bool> {
protected:
  borrowing() {
    const light_messages even{[](const caf::type_erased_tuple& message) {
      return message.match_element<int>(0) && message.get_as<int>(0) % 2 == 0;
    }};
    actor = spawn_timed(system, turns.of("test"), GetParam(), even, [this](caf::event_based_actor* self) {
      return caf::behavior{[this, self](int number) {
                             numbers.push_back(number);
                             threads.push_back(std::this_thread::get_id());
                             if (number < 0) self->send(self, -number);
                           },
                           [](bool is_done) { return is_done; }};
    });
  }
  ~borrowing() override { caf::anon_send_exit(actor, caf::exit_reason::kill); }

  /// Returns whether the actor has taken a turn on this thread.
  bool send(int number) {
    actor->enqueue(caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, number), &lent);
    const bool has_borrowed = lent.has_turns();
    lent.take_turns();
    return has_borrowed;
  }
  void wait_for_earlier_messages() {
    caf::scoped_actor {
      system
      } -> request(actor, caf::infinite, true).receive([](bool) {}, [](const caf::error&) { FAIL(); });
  }
  /// The actor is idle only a moment after its last answer.
  void wait_until_idle() {
    wait_for_earlier_messages();
    while (!caf::actor_cast<caf::scheduled_actor*>(actor)->mailbox().blocked())
      std::this_thread::yield();
  }

  turn_times turns;
  std::vector<int> numbers;
  std::vector<std::thread::id> threads;
  caf::actor_system_config config;
  caf::actor_system system{config};
  lent_thread lent{&system};
  caf::actor actor;
};
INSTANTIATE_TEST_SUITE_P(with_and_without_a_thread, borrowing, testing::Bool());

TEST_P(borrowing, only_a_light_message_is_handled_on_the_thread_of_its_sender) {
  wait_until_idle();
  EXPECT_FALSE(send(1));
  wait_until_idle();
  EXPECT_TRUE(send(2));
  wait_for_earlier_messages();
  ASSERT_EQ(numbers, (std::vector{1, 2}));
  EXPECT_NE(threads[0], std::this_thread::get_id());
  EXPECT_EQ(threads[1], std::this_thread::get_id());
}

TEST_P(borrowing, messages_that_come_during_the_turn_go_to_the_usual_thread) {
  wait_until_idle();
  EXPECT_TRUE(send(-2));
  wait_for_earlier_messages();
  ASSERT_EQ(numbers, (std::vector{-2, 2}));
  EXPECT_NE(threads[1], std::this_thread::get_id());
}

TEST_P(borrowing, light_and_other_messages_keep_their_order) {
  std::vector<int> sent(20'000);
  std::iota(sent.begin(), sent.end(), 0);
  for (const int number : sent) {
    if (number % 50 == 0) wait_for_earlier_messages();
    send(number);
  }
  wait_for_earlier_messages();
  EXPECT_EQ(numbers, sent);
}

} // namespace
} // namespace troupe::borrowing_actor_tests
