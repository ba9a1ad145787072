#include "tests/client/call_tracker_fixture.hpp"

#include <gmock/gmock.h>

namespace troupe::client::testing::call_reasons_tests {

namespace {

/// A write whose time ends while the node still holds the request for its session.
struct call_reasons : ::testing::Test, call_tracker_fixture {
  call_id write = submit(put_of("a"));
  std::vector<request> asked;

  void connect() {
    x.link_up(1, now);
    x.ask_status();
    asked = sent();
  }
  static cluster_status forming() {
    cluster_status status;
    status.members.emplace_back();
    return status;
  }
  std::string reason() {
    after(1'000);
    EXPECT_EQ(failure_of(write), failure_kind::unavailable);
    return std::get<failure>(results.at(write)).detail;
  }
};

TEST_F(call_reasons, without_a_link_no_node_has_been_reached) {
  EXPECT_EQ(reason(), "no node has been reached yet");
}

TEST_F(call_reasons, a_node_that_was_reached_and_says_nothing_lets_the_write_time_out) {
  connect();
  EXPECT_EQ(reason(), "the request timed out");
}

TEST_F(call_reasons, the_status_tells_why_there_is_no_leader) {
  connect();
  answer_to(asked.at(0).id, forming());
  EXPECT_THAT(reason(), ::testing::StartsWith("the cluster has not formed yet"));
}

TEST_F(call_reasons, a_refusal_is_preferred_to_the_status) {
  connect();
  refuse(asked.at(1).id, refusal_kind::no_leader);
  answer_to(asked.at(0).id, forming());
  EXPECT_EQ(reason(), "refused by the test");
}

} // namespace

} // namespace troupe::client::testing::call_reasons_tests
