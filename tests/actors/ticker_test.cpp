// The ticker passes ticks on.

#include "actors/cluster/ticker_actor.hpp"

#include <gtest/gtest.h>

namespace troupe::test::ticker_tests {
namespace {

using times = std::vector<std::int64_t>;

class ticker_test : public testing::Test {
protected:
  void send_ticks(std::int64_t first, std::int64_t last) {
    for (auto ms = first; ms <= last; ++ms)
      caf::anon_send(ticker, tick{ms});
  }

  static times received(caf::scoped_actor& by, std::size_t count) {
    times out;
    for (bool silent = false; !silent && out.size() < count;)
      by->receive([&](const tick& t) { out.push_back(t.steady_ms); },
                  caf::after(std::chrono::seconds(20)) >> [&] { silent = true; });
    return out;
  }

  caf::actor_system_config config;
  caf::actor_system system{config};
  caf::scoped_actor first{system};
  caf::scoped_actor second{system};
  caf::actor ticker =
      system.spawn(ticker_behavior, std::vector<ticked>{{caf::actor{first}, 1}, {caf::actor{second}, 3}});
};

TEST_F(ticker_test, each_actor_gets_ticks_at_its_own_period) {
  send_ticks(1, 4);
  EXPECT_EQ(received(first, 4), (times{1, 2, 3, 4}));
  EXPECT_EQ(received(second, 2), (times{1, 4}));
}

TEST_F(ticker_test, an_actor_may_ask_for_one_earlier_tick) {
  send_ticks(1, 1);
  caf::anon_send(ticker, tick_soon{second->address()});
  send_ticks(2, 4);
  EXPECT_EQ(received(second, 3), (times{1, 2, 4}));
}

TEST_F(ticker_test, a_new_list_begins_with_an_early_tick) {
  send_ticks(1, 1);
  caf::anon_send(ticker, tick_these{{{caf::actor{second}, 3}}});
  send_ticks(2, 4);
  EXPECT_EQ(received(second, 3), (times{1, 2, 4}));
}

TEST_F(ticker_test, the_list_of_actors_can_be_replaced) {
  caf::anon_send(ticker, tick_these{{{caf::actor{second}, 1}}});
  send_ticks(1, 2);
  EXPECT_EQ(received(second, 2), (times{1, 2}));
  EXPECT_FALSE(first->has_next_message());
}

} // namespace
} // namespace troupe::test::ticker_tests
