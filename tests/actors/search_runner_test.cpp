#include "actors/search/search_runner.hpp"

#include <gmock/gmock.h>

#include <stdexcept>
#include <string>
#include <vector>

namespace troupe::test::search_runner_tests {
namespace {

using testing::ElementsAre;

class search_runner_test : public testing::Test {
protected:
  /// A search that needs so many turns.
  void start(const std::string& name, int turns) {
    const auto run = [this, name, turns] {
      const auto held = memory_;
      for (int i = 1; i < turns; ++i)
        runner_.spend(101);
      done_.push_back(name);
    };
    runner_.start({run, [this] { return overdue_; }});
  }
  void change(const std::string& name) {
    runner_.when_idle(
        [this, name] { done_.push_back(searches_begun() == 0 ? name : "changed under a search"); });
  }
  long searches_begun() const { return memory_.use_count() - 1; }
  void finish() {
    while (runner_.busy())
      runner_.step();
  }

  std::shared_ptr<int> memory_ = std::make_shared<int>();
  std::vector<std::string> done_;
  bool overdue_ = false;
  search_runner runner_{{100, 100}};
};

TEST_F(search_runner_test, quick_searches_overtake_slow_ones_which_take_turns) {
  start("slow", 9);
  start("quick", 1);
  EXPECT_THAT(done_, ElementsAre("quick"));
  start("medium", 3);
  finish();
  EXPECT_THAT(done_, ElementsAre("quick", "medium", "slow"));
}

TEST_F(search_runner_test, a_change_waits_for_the_searches_before_it_and_for_no_others) {
  change("at once");
  start("before", 5);
  change("write");
  start("quick", 1);
  start("after", 2);
  EXPECT_EQ(searches_begun(), 1);
  finish();
  EXPECT_THAT(done_, ElementsAre("at once", "quick", "before", "write", "after"));
}

TEST_F(search_runner_test, steady_changes_starve_no_search) {
  for (int i = 0; i < 10; ++i)
    start("slow", 3);
  EXPECT_EQ(searches_begun(), static_cast<long>(search_runner::suspended_max));
  for (int steps = 0; steps < 100; ++steps) {
    change("write");
    runner_.step();
  }
  EXPECT_EQ(std::ranges::count(done_, "slow"), 10);
  EXPECT_EQ(std::ranges::count(done_, "write"), 100);
}

TEST_F(search_runner_test, a_search_that_gives_up_frees_what_it_holds) {
  for (int i = 0; i < 6; ++i)
    start("slow", 1'000'000);
  overdue_ = true;
  change("write");
  finish();
  EXPECT_THAT(done_, ElementsAre("write"));
}

TEST_F(search_runner_test, work_outside_of_a_search_is_not_interrupted) {
  start("slow", 2);
  runner_.spend(1'000);
  finish();
  EXPECT_THAT(done_, ElementsAre("slow"));
}

TEST(fiber, passes_exceptions_on_and_unwinds_when_it_is_destroyed) {
  const auto memory = std::make_shared<int>();
  {
    fiber one;
    EXPECT_THROW(one.start([] { throw std::runtime_error{"wrong"}; }), std::runtime_error);
    EXPECT_FALSE(one.start([&] {
      const auto held = std::make_unique<std::shared_ptr<int>>(memory);
      one.suspend();
    }));
    EXPECT_EQ(memory.use_count(), 2);
  }
  EXPECT_EQ(memory.use_count(), 1);
}

} // namespace
} // namespace troupe::test::search_runner_tests
