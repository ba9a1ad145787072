// What the log says about peers that are not connected, refused nodes, and a lost majority.

#include "actors/raft/members/leader_loss.hpp"
#include "tests/actors/captured_log.hpp"
#include "tests/actors/link_stage.hpp"
#include "tests/actors/raft_group.hpp"

#include <gmock/gmock.h>

namespace troupe::test::missing_link_tests {
namespace {

using testing::HasSubstr;

class missing : public link_stage {
protected:
  /// One tick a second; each dial fails at once with this reason. Returns the lines of the log.
  std::string pass(std::int64_t seconds, const std::string& why) {
    for (const auto end = now + seconds * 1'000; now < end;) {
      tick_to(now + 1'000);
      for (auto& d : dialer.log())
        dialer.reply(d, caf::make_error(caf::sec::cannot_connect_to_node, why));
      dialer.clear();
      s.run();
    }
    return log.take();
  }

  captured_log log;
};

TEST_F(missing, is_logged_after_five_seconds_and_then_every_minute_with_the_newest_reason) {
  start(true, "n2");
  EXPECT_EQ(pass(5, ": Connection refused"), "");
  EXPECT_EQ(pass(1, ": Connection refused"),
            "warning link: no connection for 5 s: n2 at 10.0.0.2:7000: Connection refused\n");
  EXPECT_EQ(pass(60, ": No route to host"), "");
  EXPECT_EQ(pass(1, ": No route to host"),
            "warning link: no connection for 66 s: n2 at 10.0.0.2:7000: No route to host\n");
}

TEST_F(missing, link_that_comes_back_is_logged_and_the_next_loss_counts_anew) {
  start(true);
  pass(6, " is an HTTP port");
  accept(hello(std::uint64_t{1} << 63 | 1));
  EXPECT_THAT(log.take(), HasSubstr("info link: up peer=10.0.0.2:7000"));
  identify();
  remote_down();
  EXPECT_THAT(log.take(), HasSubstr("warning link: down peer=10.0.0.2:7000 node=n2"));
  EXPECT_EQ(pass(5, " is an HTTP port"), "");
  EXPECT_EQ(pass(1, " is an HTTP port"),
            "warning link: no connection for 5 s: n2 at 10.0.0.2:7000 is an HTTP port\n");
}

TEST_F(missing, link_to_another_version_is_one_warning_a_minute) {
  start(false);
  auto other = hello(1);
  other.version = peer_protocol_version + 1;
  for (now = 100; now <= 66'200; now += 100) {
    accept(other);
    tick_to(now);
  }
  const auto lines = log.take();
  EXPECT_EQ(std::count(lines.begin(), lines.end(), '\n'), 2) << lines;
  EXPECT_THAT(lines, HasSubstr("the node at 10.0.0.2:7000 was refused: the two nodes speak versions"));
}

TEST(log_pace, does_not_take_the_first_tick_for_a_long_time) {
  log_pace pace;
  EXPECT_TRUE(pace.is_due("a", 0));
  EXPECT_FALSE(pace.is_due("a", 5'000'000));
  EXPECT_TRUE(pace.is_due("a", 5'060'000));
}

TEST(log_pace, lets_each_text_through_once_a_minute) {
  log_pace pace;
  EXPECT_TRUE(pace.is_due("a", 1));
  EXPECT_TRUE(pace.is_due("b", 100)) << "two texts that take turns";
  EXPECT_FALSE(pace.is_due("a", 200));
  EXPECT_FALSE(pace.is_due("b", 59'000));
  EXPECT_TRUE(pace.is_due("a", 60'001));
  for (std::size_t i = 0; i < log_pace::texts_max; ++i)
    EXPECT_TRUE(pace.is_due(std::to_string(i), 70'000));
  EXPECT_FALSE(pace.is_due(std::to_string(log_pace::texts_max - 1), 70'000));
  EXPECT_TRUE(pace.is_due("b", 70'000)) << "the oldest is forgotten";
}

class lost_leader : public testing::Test {
protected:
  std::string pass(std::int64_t seconds) {
    for (; seconds > 0; --seconds) {
      n1.ctx.now_ms += 1'000;
      loss.maintain();
    }
    return log.take();
  }

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  leader_loss loss{n1.ctx};
  captured_log log;
};

TEST_F(lost_leader, is_one_error_and_one_line_when_there_is_one_again) {
  group.elect("n1");
  EXPECT_EQ(pass(10), "");
  group.isolate("n1");
  for (auto name : {"n2", "n3"})
    n1.ctx.peers.disconnect(node_id{name}, true);
  group.pass(200);
  ASSERT_FALSE(n1.ctx.has_leader()) << "it has heard no majority";
  EXPECT_EQ(pass(5), "") << "an election may take a while";
  const auto said = pass(2);
  EXPECT_THAT(said, HasSubstr("error raft: no leader for "));
  EXPECT_THAT(said, HasSubstr("The majority is lost: 1 of 3 voters are connected, missing: n2, n3\n"));
  EXPECT_EQ(pass(600), "") << "once";
  group.heal();
  group.pass(200);
  ASSERT_TRUE(n1.ctx.has_leader());
  EXPECT_THAT(pass(1), HasSubstr(" leads, after 60"));
  EXPECT_EQ(pass(10), "");
}

TEST_F(lost_leader, short_elections_are_not_worth_a_line) {
  group.pass(200);
  for (int i = 0; i < 5; ++i) {
    group.isolate("n1");
    group.pass(200);
    ASSERT_FALSE(n1.ctx.has_leader());
    EXPECT_EQ(pass(3), "");
    group.heal();
    group.pass(200);
    ASSERT_TRUE(n1.ctx.has_leader());
    EXPECT_EQ(pass(1), "");
  }
}

} // namespace
} // namespace troupe::test::missing_link_tests
