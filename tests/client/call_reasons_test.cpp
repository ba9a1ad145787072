// The reason of a call that ends without being served has to be true at that moment. A node without a leader
// holds a request before it refuses it, so many calls end, or move to another node, before any refusal.

#include "tests/client/call_tracker_fixture.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

#include <random>

namespace troupe::client::testing::call_reasons_tests {

namespace {

using ::testing::HasSubstr;

constexpr std::int64_t tick_ms = 10;
/// A connection asks every 3 s, and its reason can be that old. Here each call outlasts two questions.
constexpr std::int64_t status_interval_ms = 100;
constexpr std::int64_t held_without_leader_ms = 1'500;

enum class situation {
  unreachable,
  without_leader, ///< nodes hold a request for a while, and then refuse it
  stalled,        ///< nodes know a leader, and answer only the request for their status
};

std::string reason_in(situation now) {
  if (now == situation::unreachable) return "no node can be reached";
  return now == situation::stalled ? "the request timed out" : "no leader is known";
}

cluster_status status_in(situation now) {
  cluster_status status;
  status.cluster = cluster_id{1, 1};
  if (now == situation::stalled) status.leader = node_id{"n1"};
  return status;
}

/// Drives a tracker as its connection does, against nodes that are all in the same situation.
class world {
public:
  explicit world(bool has_other_nodes) : has_other_nodes_(has_other_nodes) {}

  std::string reason_of(call_body body, std::uint32_t timeout_ms, situation now) {
    const auto call = t_.submit(std::move(body), timeout_ms);
    while (!t_.results.contains(call)) {
      connect(now);
      exchange(now);
      t_.after(tick_ms);
    }
    return std::get<failure>(t_.results.at(call)).detail;
  }

private:
  void connect(situation now) {
    auto& x = t_.x;
    const auto old = x.link();
    if (now == situation::unreachable) {
      if (old) x.link_down(old, "the connection was lost");
      refusals_due_.clear();
      return x.set_last_error(reason_in(now));
    }
    const bool failed = x.clear_node_failed();
    if (!old || (has_other_nodes_ && (failed || x.node_too_slow(t_.now)))) {
      x.link_up(++links_, t_.now);
      if (old && failed) x.link_down(old, std::string{x.last_error()});
      x.move_calls(old);
      x.ask_status();
    }
    if (t_.now % status_interval_ms == 0) x.ask_status();
  }

  void exchange(situation now) {
    while (now == situation::without_leader && !refusals_due_.empty() &&
           refusals_due_.begin()->first <= t_.now) {
      t_.answer_to(refusals_due_.begin()->second, refusal{refusal_kind::no_leader, 0, reason_in(now)});
      refusals_due_.erase(refusals_due_.begin());
    }
    for (const auto& asked : t_.sent()) {
      if (std::holds_alternative<status_request>(asked.body))
        t_.answer_to(asked.id, status_in(now));
      else
        refusals_due_.emplace(t_.now + std::min<std::int64_t>(asked.timeout_ms, held_without_leader_ms),
                              asked.id);
    }
  }

  call_tracker_fixture t_;
  bool has_other_nodes_;
  link_id links_ = 0;
  std::multimap<std::int64_t, std::uint64_t> refusals_due_; ///< the ids of requests, by time
};

TEST(call_reasons, a_call_that_is_not_served_names_the_present_situation_and_no_earlier_one) {
  const auto first = test_seed();
  for (auto seed = first; seed < first + 200 && !HasFailure(); ++seed) {
    SCOPED_TRACE("TROUPE_SEED=" + std::to_string(seed));
    std::mt19937_64 random{seed};
    world nodes{random() % 2 == 0};
    for (int call = 0; call < 6; ++call) {
      const auto now = static_cast<situation>(random() % 3);
      const auto timeout_ms = static_cast<std::uint32_t>(2 * status_interval_ms + random() % 4'000);
      const auto reason = nodes.reason_of(random() % 2 ? read_of("a") : put_of("a"), timeout_ms, now);
      if (now == situation::stalled && reason == "the node does not answer") continue;
      EXPECT_THAT(reason, HasSubstr(reason_in(now))) << "call " << call;
    }
  }
}

TEST(call_reasons, before_the_first_dial_has_ended_no_node_has_been_reached) {
  call_tracker_fixture t;
  const auto write = t.submit(put_of("a"));
  t.after(1'000);
  EXPECT_EQ(std::get<failure>(t.results.at(write)).detail, "no node has been reached yet");
}

TEST(call_reasons, a_refusal_is_preferred_to_the_status_because_it_says_more) {
  call_tracker_fixture t;
  const auto write = t.submit(put_of("a"));
  t.x.link_up(1, t.now);
  t.x.ask_status();
  const auto asked = t.sent();
  t.refuse(asked.at(1).id, refusal_kind::no_leader);
  t.answer_to(asked.at(0).id, status_in(situation::without_leader));
  t.after(1'000);
  EXPECT_EQ(std::get<failure>(t.results.at(write)).detail, "refused by the test");
}

} // namespace

} // namespace troupe::client::testing::call_reasons_tests
